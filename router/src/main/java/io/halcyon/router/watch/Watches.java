package io.halcyon.router.watch;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.load.Backoff;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.RetryConfig;
import io.halcyon.rpc.CallGuard;
import io.halcyon.rpc.memory.MessageMemoryPool;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// Opens watches and bounds how many there are. Thread-safe.
public final class Watches implements AutoCloseable {
  private final Dispatcher dispatcher;
  private final ShardStreams streams;
  private final Supplier<ScheduledExecutorService> loops;
  private final Backoff backoff;
  private final StalledShards stalled;
  private final WatchConfig config;
  private final Set<Watch> open = ConcurrentHashMap.newKeySet();
  private final Map<Purpose, AtomicInteger> counts = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /// @param loops gives each watch the event loop that owns it
  public Watches(
      Dispatcher dispatcher,
      ShardStreams streams,
      Supplier<ScheduledExecutorService> loops,
      RetryConfig retry,
      WatchConfig config) {
    this.dispatcher = dispatcher;
    this.streams = streams;
    this.loops = loops;
    this.backoff = retry.backoff();
    this.config = config;
    this.stalled = new StalledShards(dispatcher);
  }

  /// Creates a watch; {@link Watch#start} starts it.
  ///
  /// @throws HalcyonException if there are too many watches of the sink's purpose
  public Watch open(WatchTarget target, WatchSink sink) {
    if (closed) {
      throw new HalcyonException(new Failure.Unavailable("the router is shutting down"));
    }
    String bounded =
        switch (sink.purpose()) {
          case CLIENT_WATCH -> "watches";
          case LOCK_WAIT -> "waits for locks";
          case OBSERVATION -> "observations";
          // The bounds on feeds and sessions limit these.
          case FEED, SQL, UNRECOGNIZED -> null;
        };
    AtomicInteger count = counts.computeIfAbsent(sink.purpose(), _ -> new AtomicInteger());
    if (count.incrementAndGet() > config.watchesMax() && bounded != null) {
      count.decrementAndGet();
      throw new HalcyonException(
          new Failure.Overloaded(
              "the router has %d %s open (router.watch.watches-max)"
                  .formatted(config.watchesMax(), bounded),
              Duration.ofSeconds(1)));
    }
    Watch watch = new Watch(this, target, sink);
    open.add(watch);
    return watch;
  }

  /// Returns how many watches are open.
  public int count() {
    return open.size();
  }

  /// Ends all watches: their clients resume on another router.
  @Override
  public void close() {
    closed = true;
    open.forEach(watch -> watch.end(new Failure.Unavailable("the router is shutting down")));
  }

  void ended(Watch watch, Purpose purpose) {
    Objects.requireNonNull(counts.get(purpose)).decrementAndGet();
    open.remove(watch);
  }

  /// Returns the memory pool for large messages.
  public MessageMemoryPool pool() {
    return dispatcher.pool();
  }

  /// Returns the router's current state of the cluster; empty until it has reached a node.
  public ClusterState cluster() {
    return dispatcher.view().current().state();
  }

  Dispatcher dispatcher() {
    return dispatcher;
  }

  ShardStreams streams() {
    return streams;
  }

  /// Returns the loop for a watch that the current call opens.
  ScheduledExecutorService loop() {
    return new GuardedLoop(loops.get(), CallGuard.current());
  }

  StalledShards stalled() {
    return stalled;
  }

  Backoff backoff() {
    return backoff;
  }

  WatchConfig config() {
    return config;
  }
}
