package io.picsou.baseline.kafka.local;

/** The main class of a broker process. It runs Kafka, and exits when the parent process does. */
final class BrokerMain {
  private static final String KAFKA = "kafka.Kafka";

  private BrokerMain() {}

  /** Runs Kafka. The only argument is the configuration file. */
  public static void main(String[] args) throws ReflectiveOperationException {
    ParentWatch.start();
    // Kafka's server is on the class path of the process only, not of the build.
    Class.forName(KAFKA).getMethod("main", String[].class).invoke(null, (Object) args);
  }
}
