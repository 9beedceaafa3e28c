package io.halcyon.node;

import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.tenant.FairQueue;
import io.halcyon.node.liveness.NodeLatencySampler;
import io.halcyon.node.repair.Scrubber;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.rpc.OperationMetrics;
import io.halcyon.node.sharding.ShardingMetrics;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.engine.StoreMetrics;
import io.halcyon.raftstorage.transport.PeerCounters.Snapshot;
import io.halcyon.raftstorage.transport.PeerTransport;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.search.Search;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// The node's metric registry and its node-wide metrics. Thread-safe.
final class NodeMetrics implements AutoCloseable {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics gc = new JvmGcMetrics();
  private final Map<ShardId, ReplicaMetrics> replicas = new ConcurrentHashMap<>();
  private final ShardingMetrics sharding = new ShardingMetrics(registry);
  private volatile @Nullable StoreMetrics stores;

  /// The fsyncs of the replicas that have left. Guarded by this.
  private NodeLatencySampler.Syncs removedSyncs = new NodeLatencySampler.Syncs(0, 0);

  /// Strong references to the suppliers. Meters hold them weakly, so they would otherwise be
  /// garbage collected.
  private final List<Supplier<?>> measured = new CopyOnWriteArrayList<>();

  NodeMetrics() {
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    gc.bindTo(registry);
  }

  /// Returns the metrics of a replica that is assigned to this node, and exports them. They outlive
  /// a repair or a new incarnation.
  synchronized ReplicaMetrics register(ShardId shard) {
    return replicas.computeIfAbsent(shard, id -> new ReplicaMetrics(registry, id));
  }

  /// Returns the metrics of a replica. Those of one that has left the node are not exported.
  ReplicaMetrics replica(ShardId shard) {
    ReplicaMetrics known = replicas.get(shard);
    return known == null ? ReplicaMetrics.unexported(shard) : known;
  }

  /// Removes the meters of all other replicas and their stores.
  synchronized void retainOnly(Predicate<ShardId> hosted) {
    for (ShardId shard : List.copyOf(replicas.keySet())) {
      if (!hosted.test(shard)) {
        Timer syncs = Objects.requireNonNull(replicas.remove(shard)).logSyncs();
        removedSyncs =
            new NodeLatencySampler.Syncs(
                removedSyncs.count() + syncs.count(),
                removedSyncs.nanos() + syncs.totalTime(TimeUnit.NANOSECONDS));
        StoreMetrics current = stores;
        if (current != null) {
          current.forget(shard);
        }
        Search.in(registry)
            .tag("shard", Integer.toString(shard.value()))
            .meters()
            .forEach(registry::remove);
      }
    }
  }

  /// Returns the number and total duration of the fsyncs of this node's logs. Neither falls.
  synchronized NodeLatencySampler.Syncs logSyncs() {
    long count = removedSyncs.count();
    double nanos = removedSyncs.nanos();
    for (ReplicaMetrics replica : replicas.values()) {
      count += replica.logSyncs().count();
      nanos += replica.logSyncs().totalTime(TimeUnit.NANOSECONDS);
    }
    return new NodeLatencySampler.Syncs(count, nanos);
  }

  ShardingMetrics sharding() {
    return sharding;
  }

  OperationMetrics operations(PhysicalClock clock) {
    return new OperationMetrics(registry, clock);
  }

  /// Registers a value that is read at each scrape.
  void gauge(String name, String description, DoubleSupplier value) {
    Gauge.builder(name, value::getAsDouble).description(description).register(registry);
  }

  /// Returns all metrics in the Prometheus text format.
  String scrape() {
    return registry.scrape();
  }

  /// Registers the metrics of RocksDB.
  void watch(StorageEnvironment storage) {
    stores = new StoreMetrics(registry, storage);
  }

  /// Registers the gauges of a shard's store.
  void watch(ShardId shard, Supplier<@Nullable ShardStore> store) {
    StoreMetrics current = stores;
    if (current != null) {
      current.watch(shard, store);
    }
  }

  /// Registers the counters of the peer transport, which span incarnations.
  void watchPeers(Supplier<@Nullable PeerTransport> transport) {
    measured.add(transport);
    peers(transport, "frames.sent", "Frames sent to other nodes", Snapshot::framesSent);
    peers(transport, "messages.sent", "Messages in those frames", Snapshot::messagesSent);
    peers(transport, "bytes.sent", "Bytes sent to other nodes", Snapshot::bytesSent);
    peers(
        transport,
        "clock.frames.sent",
        "Frames that carry only clock gossip",
        Snapshot::clockFramesSent);
    peers(transport, "disconnects", "Connections to other nodes lost", Snapshot::disconnects);
    peers(
        transport, "queue.full", "Messages refused: a peer's queue was full", Snapshot::queueFull);
  }

  private void peers(
      Supplier<@Nullable PeerTransport> transport,
      String name,
      String description,
      ToDoubleFunction<Snapshot> value) {
    FunctionCounter.builder(
            "halcyon.peer." + name,
            transport,
            t -> {
              PeerTransport current = t.get();
              return current == null ? 0 : value.applyAsDouble(current.counters().snapshot());
            })
        .description(description)
        .register(registry);
  }

  void watch(GuardedClock clock) {
    Gauge.builder("halcyon.clock.step", clock, c -> c.stepMillis() / 1000.0)
        .description("How far the wall clock is ahead of the cluster time; 0 while it is followed")
        .baseUnit("seconds")
        .register(registry);
  }

  void watch(HlcClock clock) {
    Gauge.builder("halcyon.clock.lead", clock, c -> c.leadMillis() / 1000.0)
        .description("How far the hybrid logical clock is ahead of the physical clock")
        .baseUnit("seconds")
        .register(registry);
    FunctionCounter.builder("halcyon.clock.refused", clock, HlcClock::refusedCount)
        .description("Received timestamps refused as too far ahead: check NTP")
        .register(registry);
  }

  void watch(Supplier<@Nullable ActiveNode> node) {
    measured.add(node);
    Function<ToDoubleFunction<FairQueue>, DoubleSupplier> scans =
        value ->
            () -> {
              ActiveNode active = node.get();
              // All replicas share the queue.
              return active == null
                  ? 0
                  : active.replicas().all().stream()
                      .findAny()
                      .map(replica -> value.applyAsDouble(replica.scanQueue().queue()))
                      .orElse(0.0);
            };
    gauge(
        "halcyon.node.scan.queue.waiting",
        "Range reads waiting for their tenant's turn",
        scans.apply(FairQueue::waiting));
    gauge(
        "halcyon.node.scan.queue.waited.seconds",
        "Time that range reads have waited for their turns so far",
        scans.apply(FairQueue::waitedSeconds));
    Gauge.builder(
            "halcyon.floor.waiting",
            node,
            n -> {
              ActiveNode active = n.get();
              return active == null ? 0 : active.floor().waiterCount();
            })
        .description("Responses delayed until every leader's clock has passed their timestamp (C2)")
        .register(registry);
    Gauge.builder(
            "halcyon.floor.aggregated",
            node,
            n -> {
              ActiveNode active = n.get();
              return active != null && active.floor().aggregated() ? 1 : 0;
            })
        .description("1 while this node gets the floor through an aggregator")
        .register(registry);
    Gauge.builder(
            "halcyon.floor.holders",
            node,
            n -> {
              ActiveNode active = n.get();
              return active == null ? 0 : active.timestampLeases().holderCount();
            })
        .description("Nodes that hold a timestamp lease granted by this node (C4)")
        .register(registry);
    Gauge.builder(
            "halcyon.liveness.lease.valid",
            node,
            n -> {
              ActiveNode active = n.get();
              return active != null && active.lease().valid() ? 1 : 0;
            })
        .description("1 while the node holds its liveness lease (C3)")
        .register(registry);
    scrub(node, "bytes", "Bytes read by the scrubber", Scrubber::bytes);
    scrub(node, "rounds", "Scrubs that completed without finding corruption", Scrubber::rounds);
    scrub(node, "failures", "Scrubs that found corruption or read errors", Scrubber::failures);
  }

  private void scrub(
      Supplier<@Nullable ActiveNode> node,
      String name,
      String description,
      ToDoubleFunction<Scrubber> value) {
    FunctionCounter.builder(
            "halcyon.scrub." + name,
            node,
            n -> {
              ActiveNode active = n.get();
              return active == null ? 0 : value.applyAsDouble(active.scrubber());
            })
        .description(description)
        .register(registry);
  }

  @Override
  public void close() {
    gc.close();
    registry.close();
  }
}
