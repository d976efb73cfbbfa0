package io.picsou.testcontainers;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Ports;
import java.util.Set;
import java.util.stream.Stream;
import org.testcontainers.DockerClientFactory;

/**
 * Publishes a container's ports only on the loopback interface. Docker's default is all interfaces,
 * and whoever reaches a worker's REST API can read and write the files that it has mounted.
 */
final class LoopbackPorts {
  private static final String LOOPBACK = "127.0.0.1";

  private LoopbackPorts() {}

  /** Changes nothing if the test reaches the Docker engine's host at another address. */
  static void apply(CreateContainerCmd container) {
    Ports ports = container.getHostConfig().getPortBindings();
    String host = DockerClientFactory.instance().dockerHostIpAddress();
    if (ports != null && Set.of("localhost", LOOPBACK).contains(host)) {
      ports
          .getBindings()
          .replaceAll((port, bindings) ->
              Stream.of(bindings).map(LoopbackPorts::restrict).toArray(Ports.Binding[]::new));
    }
  }

  /** An address that the test has chosen stays. */
  private static Ports.Binding restrict(Ports.Binding binding) {
    return binding.getHostIp() == null || binding.getHostIp().isEmpty()
        ? new Ports.Binding(LOOPBACK, binding.getHostPortSpec())
        : binding;
  }
}
