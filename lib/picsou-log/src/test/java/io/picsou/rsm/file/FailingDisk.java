package io.picsou.rsm.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Simulates a disk below Linux's page cache, for one file. The real file stands for the cache,
 * which every process reads. A sync copies its dirty bytes to the disk. A failed sync does not, but
 * marks them clean anyway.
 */
final class FailingDisk implements Disk {
  private final Path file;
  private final BitSet dirty = new BitSet();
  private byte[] content = new byte[0];

  /** How many of the next syncs fail. */
  int failingSyncs;

  String syncError = "Input/output error";

  /** How many bytes still fit; the write that exceeds them is cut short, the next one fails. */
  long room = Long.MAX_VALUE;

  /** Runs before each write and sync. */
  Runnable beforeChange = () -> {};

  FailingDisk(Path file) {
    this.file = file;
  }

  /** Returns the content that the file would have after a power failure. */
  byte[] content() {
    return content.clone();
  }

  /** Empties the cache. */
  void cutPower() throws IOException {
    dirty.clear();
    Files.write(file, content);
  }

  @Override
  public FileChannel open(Path path, OpenOption... options) throws IOException {
    FileChannel channel = FileChannel.open(path, options);
    return path.equals(file) ? new Channel(channel) : channel;
  }

  private void sync() throws IOException {
    beforeChange.run();
    if (failingSyncs > 0) {
      failingSyncs--;
      dirty.clear();
      throw new IOException(syncError);
    }
    byte[] cached = Files.readAllBytes(file);
    byte[] synced = Arrays.copyOf(content, cached.length);
    dirty.stream().filter(at -> at < cached.length).forEach(at -> synced[at] = cached[at]);
    dirty.clear();
    content = synced;
  }

  /** Delegates to the real file, and records which bytes were written but not synced. */
  private final class Channel extends FileChannel {
    private final FileChannel cache;

    Channel(FileChannel cache) {
      this.cache = cache;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
      int count = write(from, cache.position());
      cache.position(cache.position() + count);
      return count;
    }

    @Override
    public int write(ByteBuffer from, long position) throws IOException {
      beforeChange.run();
      if (room == 0 && from.hasRemaining()) {
        throw new IOException("No space left on device");
      }
      int end = from.limit();
      from.limit((int) Math.min(end, from.position() + Math.min(room, end)));
      int count = cache.write(from, position);
      from.limit(end);
      room -= count;
      dirty.set((int) position, (int) position + count);
      return count;
    }

    @Override
    public void force(boolean metaData) throws IOException {
      sync();
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
      return cache.read(into);
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      return cache.read(into, position);
    }

    @Override
    public long position() throws IOException {
      return cache.position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
      cache.position(position);
      return this;
    }

    @Override
    public long size() throws IOException {
      return cache.size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
      cache.truncate(size);
      return this;
    }

    @Override
    protected void implCloseChannel() throws IOException {
      cache.close();
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
      throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) {
      throw new UnsupportedOperationException();
    }
  }
}
