package io.halcyon.router.watch;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.load.Backoff;
import io.halcyon.core.tenant.FairSlots;
import io.halcyon.core.tenant.TenantAccount;
import io.halcyon.core.tenant.TenantAccounts;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.RetryConfig;
import io.halcyon.rpc.CallGuard;
import io.halcyon.rpc.memory.MessageMemoryPool;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/// Opens watches and bounds how many each tenant has. Thread-safe.
public final class Watches implements AutoCloseable {
  private final Dispatcher dispatcher;
  private final ShardStreams streams;
  private final Supplier<ScheduledExecutorService> loops;
  private final Backoff backoff;
  private final StalledShards stalled;
  private final WatchConfig config;
  private final Map<Watch, FairSlots.Slot> open = new ConcurrentHashMap<>();
  private final FairSlots clientWatches;
  private final FairSlots lockWaits;
  private final FairSlots observations;
  private volatile TenantAccounts accounts = new TenantAccounts();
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
    this.clientWatches = slots("watches", config);
    this.lockWaits = slots("waits for locks", config);
    this.observations = slots("observations", config);
  }

  private static FairSlots slots(String what, WatchConfig config) {
    return new FairSlots(
        config.watchesMax(), what, "router.watch.watches-max", Duration.ofSeconds(1));
  }

  /// Sets the accounts that tell which tenants are administrators.
  public void chargeTo(TenantAccounts tenants) {
    accounts = tenants;
  }

  /// Creates a watch; {@link Watch#start} starts it.
  ///
  /// @throws HalcyonException if the sink's tenant may have no more watches of its purpose
  public Watch open(WatchTarget target, WatchSink sink) {
    if (closed) {
      throw new HalcyonException(new Failure.Unavailable("the router is shutting down"));
    }
    TenantAccount account = accounts.of(sink.tenant());
    Watch watch = new Watch(this, target, sink, account);
    open.put(
        watch,
        switch (sink.purpose()) {
          case CLIENT_WATCH -> clientWatches.take(account);
          case LOCK_WAIT -> lockWaits.take(account);
          case OBSERVATION -> observations.take(account);
          // The bounds on feeds and sessions limit these.
          case FEED, SQL, UNRECOGNIZED -> () -> {};
        });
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
    open.keySet()
        .forEach(watch -> watch.end(new Failure.Unavailable("the router is shutting down")));
  }

  void ended(Watch watch) {
    Objects.requireNonNull(open.remove(watch)).close();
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
