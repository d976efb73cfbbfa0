package io.picsou.it.isolation;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.picsou.etcd.client.TestCertificate;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.Jvm;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** Installs the files that the tests of this package need. */
final class Installation {
  private Installation() {}

  /** Unpacks an archive, adds a user's jar to it, and returns its lib directory. */
  static Path plugin(Path archive, Path pluginPath) throws IOException {
    TestFiles.unpack(archive, pluginPath);
    String name = archive.getFileName().toString().replace("-plugin.zip", "");
    Path lib = pluginPath.resolve(name).resolve("lib");
    addUsersJar(lib);
    return lib;
  }

  /** Adds a jar with the classes of this package that run in a plugin. */
  static void addUsersJar(Path lib) throws IOException {
    String folder = Installation.class.getPackageName().replace('.', '/');
    Path classes = Jvm.locationOf(Installation.class).resolve(folder);
    try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(lib.resolve("user.jar")));
        DirectoryStream<Path> files =
            Files.newDirectoryStream(classes, "{PlainGrpc,TlsCall}*.class")) {
      for (Path file : files) {
        jar.putNextEntry(new JarEntry(folder + "/" + file.getFileName()));
        Files.copy(file, jar);
      }
    }
  }

  /** Creates a directory with links to the jars of other directories. */
  static Path merge(Path target, Path... directories) throws IOException {
    Files.createDirectories(target);
    for (Path directory : directories) {
      try (DirectoryStream<Path> jars = Files.newDirectoryStream(directory, "*.jar")) {
        for (Path jar : jars) {
          Path link = target.resolve(jar.getFileName());
          if (!Files.exists(link)) {
            Files.createSymbolicLink(link, jar);
          }
        }
      }
    }
    return target;
  }

  /** Creates one self-signed certificate for etcd and for all replicas of the quick starts. */
  static TestCertificate certificate(Path directory) throws Exception {
    CertificateBuilder builder =
        new CertificateBuilder()
            .subject("CN=picsou-test")
            .setIsCertificateAuthority(true)
            .addSanIpAddress("127.0.0.1");
    for (String cluster : List.of("orders", "config", "b")) {
      for (int replica = 0; replica < 3; replica++) {
        builder.addSanUriName("picsou://" + cluster + "/" + replica);
      }
    }
    X509Bundle bundle = builder.buildSelfSigned();
    return new TestCertificate(
        Files.writeString(directory.resolve("certificate.pem"), bundle.getCertificatePEM()),
        Files.writeString(directory.resolve("key.pem"), bundle.getPrivateKeyPEM()));
  }
}
