package io.picsou.rsm.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;

/** Opens the files that a log's writer writes to. Tests replace it to inject disk errors. */
interface Disk {
  Disk LOCAL = FileChannel::open;

  FileChannel open(Path file, OpenOption... options) throws IOException;
}
