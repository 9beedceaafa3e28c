package io.halcyon.rpc;

import io.grpc.ManagedChannel;
import io.halcyon.rpc.HealthProbe.Health;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A command's channels to its routers, and which of them serve. Thread-safe.
public final class ServingChannels implements AutoCloseable {
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  private final EventLoops loops;
  private final List<ManagedChannel> all;
  private volatile @Nullable List<ManagedChannel> serving;

  /// @throws IllegalArgumentException if an address is not `host:port`
  public ServingChannels(Endpoints routers) {
    this.loops = EventLoops.start(1, routers.tls());
    this.all = routers.addresses().stream().map(router -> Channels.open(router, loops)).toList();
  }

  public List<ManagedChannel> all() {
    return all;
  }

  /// Returns the routers that serve, in the given order, or all if none does. Blocks to probe them
  /// at first, and after a failure.
  public List<ManagedChannel> serving() {
    List<ManagedChannel> known = serving;
    if (known == null) {
      known = all.size() > 1 ? probe() : all;
      serving = known;
    }
    return known;
  }

  private List<ManagedChannel> probe() {
    List<CompletableFuture<Health>> probes =
        all.stream().map(channel -> HealthProbe.check(channel, PROBE_TIMEOUT)).toList();
    List<ManagedChannel> found =
        IntStream.range(0, all.size())
            .filter(i -> probes.get(i).join() == Health.SERVING)
            .mapToObj(all::get)
            .toList();
    return found.isEmpty() ? all : found;
  }

  /// Records that a call has failed, so that the routers are probed again.
  public void onFailure() {
    serving = null;
  }

  @Override
  public void close() {
    all.forEach(ManagedChannel::shutdownNow);
    loops.close();
  }
}
