package org.example.ledger;

import io.picsou.runner.ConnectorFile;
import io.picsou.runner.Pipeline;
import io.picsou.runner.PipelineOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs both groups and the link in one process. It exits with 0 if the ledgers end equal. */
public final class Demo {
  private Demo() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> exit(failure));
    Sites sites = Sites.in(Files.createTempDirectory(Path.of("target"), "demo"));
    for (String member : Sites.MEMBERS) {
      sites.start(member);
    }
    Admin admin = new Admin(sites);
    try (Pipeline link = startLink(sites)) {
      admin.pay(100);
      admin.lead("a1");
      admin.lead("b2");
      admin.pay(100);
      admin.compare();
    }
    System.out.println("The link is stopped.");
    admin.pay(100);
    admin.purge();
    try (Pipeline link = startLink(sites)) {
      admin.compare();
    }
    System.exit(0);
  }

  private static Pipeline startLink(Sites sites) throws IOException {
    System.out.println("The link starts.");
    return Pipeline.start(
        sites.writeConnectors().stream().map(ConnectorFile::read).toList(),
        PipelineOptions.of(sites.directory().resolve("offsets")),
        failure -> exit(failure.cause()));
  }

  private static void exit(Throwable failure) {
    failure.printStackTrace();
    System.exit(1);
  }
}
