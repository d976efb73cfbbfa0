package io.picsou.common;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Resolves one host with the JDK's resolver. gRPC calls this class only in the channel's
 * synchronization context. The lookup blocks, so it runs on the offload executor.
 */
final class DirectResolver extends NameResolver {
  /**
   * Counts the lookups of a channel. It outlives the resolver, because a channel creates a new one
   * each time it leaves the idle state.
   */
  static final Args.Key<AtomicInteger> LOOK_UPS = Args.Key.create("look-ups");

  /** The host to connect to, which may be one of the IP addresses of the target's name. */
  static final Args.Key<String> HOST = Args.Key.create("host");

  private final AtomicInteger lookUps;
  private final HostPort target;
  private final Args args;
  private Listener2 listener;
  private boolean busy;

  DirectResolver(HostPort target, Args args) {
    this.lookUps = args.getArg(LOOK_UPS);
    this.target = target;
    this.args = args;
  }

  /**
   * Returns the authority against which TLS verifies the server's certificate. gRPC extracts the
   * host with {@link URI}. If that cannot parse the name, gRPC treats the whole authority as the
   * host, so the port must be left out.
   */
  @Override
  public String getServiceAuthority() {
    String host = target.host();
    String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    String authority = new HostPort(name, target.port()).toString();
    return URI.create("//" + authority).getHost() == null ? name : authority;
  }

  @Override
  public void start(Listener2 receiver) {
    listener = receiver;
    refresh();
  }

  @Override
  public void refresh() {
    if (!busy && listener != null) {
      busy = true;
      args.getOffloadExecutor().execute(this::lookUp);
    }
  }

  @Override
  public void shutdown() {
    listener = null;
  }

  private void lookUp() {
    ResolutionResult result =
        ResolutionResult.newBuilder().setAddressesOrError(addresses()).build();
    args.getSynchronizationContext()
        .execute(() -> {
          busy = false;
          if (listener != null) {
            listener.onResult2(result);
          }
        });
  }

  /**
   * Rotates the addresses of the family that Java prefers, so that each lookup starts at a
   * different one. Otherwise gRPC would always pick the first address that accepts a connection,
   * even if the server there hangs.
   */
  static List<InetAddress> rotated(InetAddress[] found, int distance) {
    List<InetAddress> preferred = new ArrayList<>();
    List<InetAddress> others = new ArrayList<>();
    for (InetAddress each : found) {
      (each.getClass() == found[0].getClass() ? preferred : others).add(each);
    }
    // Sort first, because the DNS server may rotate the addresses too, which could cancel out
    // this rotation.
    preferred.sort(Comparator.comparing(InetAddress::getAddress, Arrays::compareUnsigned));
    Collections.rotate(preferred, -distance);
    preferred.addAll(others);
    return preferred;
  }

  private StatusOr<List<EquivalentAddressGroup>> addresses() {
    String host = args.getArg(HOST);
    try {
      return StatusOr.fromValue(
          rotated(InetAddress.getAllByName(host), lookUps.getAndIncrement()).stream()
              .map(address -> new InetSocketAddress(address, target.port()))
              .map(EquivalentAddressGroup::new)
              .toList());
    } catch (UnknownHostException | SecurityException e) {
      return StatusOr.fromStatus(
          Status.UNAVAILABLE.withDescription("no address found for host " + host));
    }
  }
}
