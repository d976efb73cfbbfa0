package io.picsou.it.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.TestCertificate;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.Jvm;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Loads the plugin archives with Connect's own class loader, but without a running worker. The
 * worker's class path has other versions of the plugins' libraries.
 */
class PluginIsolationIT {
  private static final String ISOLATION = "org.apache.kafka.connect.runtime.isolation.";
  private static final String SOURCE = "io.picsou.connect.source.RsmSourceConnector";
  private static final String SINK = "io.picsou.connect.sink.RsmSinkConnector";

  /** What a plugin is meant to get from the JDK and the worker. */
  private static final String SHARED =
      "(javax?|jdk|sun|com\\.sun|org\\.slf4j|org\\.apache\\.kafka)\\..*";

  /**
   * The other classes and resources for which a plugin may ask the worker. Before you add one, make
   * sure that no version of it can fail the plugin.
   */
  private static final List<String> HARMLESS =
      List.of(
          // GrpcProviders ignores the worker's files.
          "META-INF/services/io.grpc.(LoadBalancer|ManagedChannel|NameResolver|Server)Provider",
          // GrpcTls only checks where this class comes from.
          "io.netty.internal.tcnative.SSLContext",
          // Netty falls back to NIO if the worker has another version.
          "META-INF/native/libnetty_transport_native_epoll_.*",
          // PerfMark stays off if it cannot use the class.
          "io.perfmark.impl.SecretPerfMarkImpl.PerfMarkImpl",
          // Netty looks for these JDK security providers, but Picsou parses keys itself.
          "org.(bouncycastle|conscrypt).*",
          // gRPC and Protobuf check whether they run on Android.
          "android.app.Application|libcore.io.Memory|org.robolectric.Robolectric");

  @TempDir Path directory;

  @Test
  void theSourcePluginUsesNoLibraryOfTheWorker() throws Exception {
    assertIsolated(TestFiles.kafkaLibs(), TestFiles.sourceArchive(), SOURCE);
  }

  @Test
  void theSinkPluginUsesNoLibraryOfTheWorker() throws Exception {
    assertIsolated(TestFiles.newestKafkaLibs(), TestFiles.sinkArchive(), SINK);
  }

  private void assertIsolated(Path kafka, Path archive, String connector) throws Exception {
    TestCertificate pem = Installation.certificate(directory);
    Path otherLib = Installation.merge(directory.resolve("other"), TestFiles.foreignLibs());
    Installation.addUsersJar(otherLib);
    try (URLClassLoader worker = worker(kafka);
        URLClassLoader other = plugin(otherLib, worker)) {
      Recorder recorder = new Recorder(worker);
      try (URLClassLoader plugin = plugin(Installation.plugin(archive, directory), recorder)) {
        assertThat(plainCall(other)).isEqualTo(PlainGrpcCall.ANSWER);
        plugin.loadClass(connector).getConstructor().newInstance();
        Object tlsCall =
            plugin
                .loadClass(TlsCall.class.getName())
                .getConstructor(Path.class, Path.class, String.class)
                .newInstance(pem.certificate(), pem.key(), "127.0.0.1:" + LocalPorts.next());

        assertThat(plainCall(plugin)).isEqualTo(PlainGrpcCall.ANSWER);
        assertThat(call(plugin, tlsCall)).isEqualTo(PlainGrpcCall.ANSWER);
        assertThat(recorder.requests)
            .filteredOn(name -> !name.matches(SHARED))
            .isNotEmpty()
            .allMatch(name -> HARMLESS.stream().anyMatch(name::matches), "is known to be harmless");
      }
    }
  }

  @Test
  void extensionsOfGrpcThatAUserAddsToAPluginAreUsed() throws Exception {
    Path lib = Installation.plugin(TestFiles.sourceArchive(), directory);
    Files.copy(TestFiles.only(TestFiles.foreignLibs(), "grpc-rls-*"), lib.resolve("user-rls.jar"));
    Path tracing = lib.resolve("user-tracing.jar");
    Files.copy(TestFiles.only(TestFiles.foreignLibs(), "opentelemetry-grpc-*"), tracing);
    try (URLClassLoader worker = worker(TestFiles.kafkaLibs());
        URLClassLoader plugin = plugin(lib, worker)) {
      plugin.loadClass(SOURCE).getConstructor().newInstance();

      assertThat(loadBalancer(plugin, "rls_experimental")).isNotNull();
      assertThat(loadBalancer(plugin, "grpclb")).as("the worker's load balancer").isNull();
      assertThat(Jvm.locationOf(plugin.loadClass("io.grpc.override.ContextStorageOverride")))
          .isEqualTo(tracing);
    }
  }

  private static Object loadBalancer(ClassLoader plugin, String policy) throws Exception {
    Class<?> type = plugin.loadClass("io.grpc.LoadBalancerRegistry");
    Object registry = type.getMethod("getDefaultRegistry").invoke(null);
    return type.getMethod("getProvider", String.class).invoke(registry, policy);
  }

  private static Object plainCall(ClassLoader plugin) throws Exception {
    return call(
        plugin, plugin.loadClass(PlainGrpcCall.class.getName()).getConstructor().newInstance());
  }

  /** Runs a Callable with the context class loader that a worker sets. */
  private static Object call(ClassLoader plugin, Object callable) throws Exception {
    Thread thread = Thread.currentThread();
    ClassLoader previous = thread.getContextClassLoader();
    thread.setContextClassLoader(plugin);
    try {
      return ((Callable<?>) callable).call();
    } finally {
      thread.setContextClassLoader(previous);
    }
  }

  private URLClassLoader worker(Path kafka) throws IOException {
    Path libs = Installation.merge(directory.resolve("worker"), kafka, TestFiles.foreignLibs());
    try (Stream<Path> jars = Files.list(libs)) {
      return new URLClassLoader(urls(jars.sorted().toList()), ClassLoader.getPlatformClassLoader());
    }
  }

  /** Connect's own code orders the jars. */
  private static URLClassLoader plugin(Path lib, ClassLoader worker) throws Exception {
    Object jars =
        worker
            .loadClass(ISOLATION + "PluginUtils")
            .getMethod("pluginUrls", Path.class)
            .invoke(null, lib);
    return (URLClassLoader)
        worker
            .loadClass(ISOLATION + "PluginClassLoader")
            .getConstructor(URL.class, URL[].class, ClassLoader.class)
            .newInstance(lib.toUri().toURL(), urls((List<?>) jars), worker);
  }

  private static URL[] urls(List<?> jars) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (Object jar : jars) {
      urls.add(((Path) jar).toUri().toURL());
    }
    return urls.toArray(URL[]::new);
  }

  /** Records what a plugin asks its worker for, whether or not this worker has it. */
  private static final class Recorder extends ClassLoader {
    final Set<String> requests = new ConcurrentSkipListSet<>();

    Recorder(ClassLoader worker) {
      super(worker);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      requests.add(name);
      return super.loadClass(name, resolve);
    }

    @Override
    public URL getResource(String name) {
      requests.add(name);
      return super.getResource(name);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      requests.add(name);
      return super.getResources(name);
    }
  }
}
