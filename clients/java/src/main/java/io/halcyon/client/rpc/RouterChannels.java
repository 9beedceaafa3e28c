package io.halcyon.client.rpc;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.HealthProbe;
import io.halcyon.rpc.HealthProbe.Health;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;

/// One lazily created gRPC channel per router, for calls outside the pipeline. Thread-safe.
public final class RouterChannels implements AutoCloseable {
  private static final long RECONNECT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final List<String> addresses;
  private final EventLoops loops;
  private final AtomicReferenceArray<ManagedChannel> channels;

  private final AtomicIntegerArray generations;

  /// When each router's connection was last replaced by [#reconnect].
  private final AtomicLongArray reconnectedNanos;

  public RouterChannels(List<String> addresses, EventLoops loops) {
    this.addresses = List.copyOf(addresses);
    this.loops = loops;
    this.generations = new AtomicIntegerArray(addresses.size());
    this.channels = new AtomicReferenceArray<>(addresses.size());
    this.reconnectedNanos = new AtomicLongArray(addresses.size());
    long never = SystemClock.INSTANCE.monotonicNanos() - RECONNECT_INTERVAL_NANOS;
    for (int i = 0; i < addresses.size(); i++) {
      reconnectedNanos.set(i, never);
    }
  }

  String address(int router) {
    return addresses.get(router);
  }

  ManagedChannel channel(int router) {
    ManagedChannel known = channels.get(router);
    if (known != null) {
      return known;
    }
    ManagedChannel made = Channels.open(addresses.get(router), loops);
    if (channels.compareAndSet(router, null, made)) {
      follow(router, made);
      return made;
    }
    made.shutdownNow();
    return channels.get(router);
  }

  /// Makes later calls to an address use a new connection, which a load balancer may lead to
  /// another router. Calls in progress continue. Does nothing if the connection is newer than the
  /// failed call, or was replaced in the last second.
  ///
  /// @param sentNanos when the failed call began
  void reconnect(int router, long sentNanos) {
    ManagedChannel channel = channels.get(router);
    long last = reconnectedNanos.get(router);
    long now = SystemClock.INSTANCE.monotonicNanos();
    if (channel != null
        && sentNanos - last >= 0
        && now - last >= RECONNECT_INTERVAL_NANOS
        && reconnectedNanos.compareAndSet(router, last, now)) {
      channel.enterIdle();
    }
  }

  /// Asks a router whether it serves. After silence, the next probe uses a new connection, because
  /// TCP may back off for long after the network has healed.
  public CompletableFuture<Health> probe(int router, Duration timeout) {
    long sentNanos = SystemClock.INSTANCE.monotonicNanos();
    return HealthProbe.check(channel(router), timeout)
        .thenApply(health -> {
          if (health == Health.SILENT) {
            reconnect(router, sentNanos);
          }
          return health;
        });
  }

  /// Returns a counter that increases whenever the connection to a router stops accepting calls,
  /// because it broke, was replaced or reached its maximum age.
  int generation(int router) {
    return generations.get(router);
  }

  private void follow(int router, ManagedChannel channel) {
    ConnectivityState state = channel.getState(false);
    if (state != ConnectivityState.SHUTDOWN) {
      channel.notifyWhenStateChanged(
          state,
          () -> {
            if (state == ConnectivityState.READY) {
              generations.incrementAndGet(router);
            }
            follow(router, channel);
          });
    }
  }

  @Override
  public void close() {
    for (int i = 0; i < channels.length(); i++) {
      ManagedChannel channel = channels.get(i);
      if (channel != null) {
        channel.shutdownNow();
      }
    }
  }
}
