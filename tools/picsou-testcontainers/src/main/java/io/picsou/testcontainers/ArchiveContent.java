package io.picsou.testcontainers;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.commons.compress.archivers.ArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.testcontainers.images.builder.Transferable;

/**
 * Unpacks a zip or tar.gz archive of a release straight into a container. Each such archive has one
 * top directory, whose content goes to the destination.
 */
record ArchiveContent(Path archive) implements Transferable {
  private static final int READ_AND_EXECUTE = 0755;

  ArchiveContent {
    if (!Files.isRegularFile(archive)) {
      throw new IllegalArgumentException("there is no archive " + archive.toAbsolutePath());
    }
  }

  @Override
  public long getSize() {
    return archive.toFile().length();
  }

  @Override
  public void transferTo(TarArchiveOutputStream out, String destination) {
    try {
      if (archive.toString().endsWith(".zip")) {
        transferZip(out, destination);
      } else {
        transferTarGz(out, destination);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot unpack " + archive, e);
    }
  }

  private void transferZip(TarArchiveOutputStream out, String destination) throws IOException {
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (!entry.isDirectory()) {
          write(out, relocate(entry.getName(), destination), zip.getInputStream(entry));
        }
      }
    }
  }

  private void transferTarGz(TarArchiveOutputStream out, String destination) throws IOException {
    try (InputStream file = Files.newInputStream(archive);
        ArchiveInputStream<?> tar = new TarArchiveInputStream(new GZIPInputStream(file))) {
      // The tar stream's own getNextEntry is missing from Testcontainers 1.21's commons-compress.
      for (ArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        if (!entry.isDirectory()) {
          write(out, relocate(entry.getName(), destination), tar);
        }
      }
    }
  }

  private static String relocate(String name, String destination) {
    return destination + name.substring(name.indexOf('/'));
  }

  private static void write(TarArchiveOutputStream out, String path, InputStream content)
      throws IOException {
    Transferable.of(content.readAllBytes(), READ_AND_EXECUTE).transferTo(out, path);
  }
}
