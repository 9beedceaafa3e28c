package io.halcyon.node.replica.state;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.tenant.FairQueue;
import io.halcyon.proto.v1.CompareReplicasResponse;
import io.halcyon.raftstorage.log.LogStatus;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// The metrics of one replica. Thread-safe.
public final class ReplicaMetrics {
  /// The values that the gauges read. A replica that is starting or closed may throw {@link
  /// HalcyonException}.
  public interface Source {
    @Nullable Failure problem();

    boolean isLeading();

    LogStatus status();

    /// Returns whether the shard's replicas differed at their last comparison.
    boolean hasDiverged();

    /// See `ReplicatedLog.stuck`.
    boolean isStuck();

    int queuedWrites();

    FairQueue largeCalls();

    IntentStats intentStats();
  }

  private final MeterRegistry registry;
  private final Tags tags;
  private final Timer logSync;
  private final DistributionSummary entryOps;
  private final DistributionSummary entryBytes;
  private final DistributionSummary ingestedBytes;
  private final Counter shed;
  private final Counter stagingFailures;
  private final Counter followerReads;
  private final Counter boundRenewals;
  private final Counter floorWaits;
  private final Counter corruptions;
  private final Counter repairs;
  private final Map<CompareReplicasResponse.Result, Counter> comparisons =
      new EnumMap<>(CompareReplicasResponse.Result.class);
  // The most recently opened replica; a repair replaces it.
  private final AtomicReference<@Nullable Source> current = new AtomicReference<>();

  // Also true of a replica that could not be opened.
  private final AtomicBoolean stopped = new AtomicBoolean();

  public ReplicaMetrics(MeterRegistry registry, ShardId shard) {
    this.registry = registry;
    this.tags = Tags.of("shard", Integer.toString(shard.value()));
    this.entryOps =
        DistributionSummary.builder("halcyon.replica.entry.ops")
            .description("Writes batched into one Raft log entry")
            .tags(tags)
            .register(registry);
    this.entryBytes =
        DistributionSummary.builder("halcyon.replica.entry.bytes")
            .description("Size of log entries")
            .baseUnit("bytes")
            .tags(tags)
            .register(registry);
    this.ingestedBytes =
        DistributionSummary.builder("halcyon.replica.ingested.bytes")
            .description("Size of the SST files that the leader proposed for ingestion")
            .baseUnit("bytes")
            .tags(tags)
            .register(registry);
    this.logSync =
        Timer.builder("halcyon.replica.log.sync.duration")
            .description("Duration of Raft log syncs (fdatasync)")
            .publishPercentileHistogram()
            .minimumExpectedValue(Duration.ofNanos(50_000))
            .maximumExpectedValue(Duration.ofSeconds(5))
            .tags(tags)
            .register(registry);
    this.corruptions =
        counter("halcyon.replica.corruptions", "Times that stored data was found damaged");
    Gauge.builder("halcyon.replica.failed", stopped, is -> is.get() ? 1 : 0)
        .description("1 when the replica has stopped itself")
        .tags(tags)
        .register(registry);
    this.repairs = counter("halcyon.replica.repairs", "Replicas replaced from the others");
    for (var result :
        List.of(
            CompareReplicasResponse.Result.EQUAL,
            CompareReplicasResponse.Result.DIFFERENT,
            CompareReplicasResponse.Result.INCOMPLETE)) {
      comparisons.put(
          result,
          Counter.builder("halcyon.replica.comparisons")
              .description("Comparisons of the shard's replicas that this node has led")
              .tags(tags.and("result", result.name().toLowerCase(Locale.ROOT)))
              .register(registry));
    }
    this.shed = counter("halcyon.replica.writes.shed", "Writes refused because the queue was full");
    this.stagingFailures =
        counter(
            "halcyon.replica.staging.failures",
            "Bulk-load batches whose SST file could not be staged");
    this.followerReads =
        counter("halcyon.replica.reads.follower", "Reads served at a closed timestamp");
    this.boundRenewals =
        counter(
            "halcyon.replica.bound.renewals", "Reads that waited for a new timestamp bound (C1)");
    this.floorWaits =
        counter(
            "halcyon.replica.reads.floor.waits",
            "Reads delayed until the timestamp floor passed them (C2)");
  }

  /// Returns metrics that are not exported, for a standalone replica.
  public static ReplicaMetrics unexported(ShardId shard) {
    return new ReplicaMetrics(new SimpleMeterRegistry(), shard);
  }

  private Counter counter(String name, String description) {
    return Counter.builder(name).description(description).tags(tags).register(registry);
  }

  public void proposed(int ops, int bytes) {
    entryOps.record(ops);
    entryBytes.record(bytes);
  }

  public void ingested(int bytes) {
    ingestedBytes.record(bytes);
  }

  public void stagingFailed() {
    stagingFailures.increment();
  }

  public void shed() {
    shed.increment();
  }

  public void followerRead() {
    followerReads.increment();
  }

  public void boundRenewal() {
    boundRenewals.increment();
  }

  public void floorWait() {
    floorWaits.increment();
  }

  /// Records an fsync of the log.
  public void synced(long nanos) {
    logSync.record(nanos, TimeUnit.NANOSECONDS);
  }

  /// Returns the timer of the log's fsyncs.
  public Timer logSyncs() {
    return logSync;
  }

  /// Records that the replica's stored data was found damaged.
  public void corrupted() {
    corruptions.increment();
  }

  /// Records that the replica has stopped itself, or could not be opened.
  public void stopped() {
    stopped.set(true);
  }

  /// Records that the replica has moved to another node.
  public void dropped() {
    stopped.set(false);
  }

  /// Records a comparison of the shard's replicas that this replica has led.
  public void compared(CompareReplicasResponse.Result result) {
    Objects.requireNonNull(comparisons.get(result)).increment();
  }

  /// Records that the replica was rebuilt from the others.
  public void repaired() {
    repairs.increment();
  }

  /// Points the gauges at `replica`, in place of its predecessor.
  public void watch(Source replica) {
    stopped.set(false);
    if (replica.problem() != null) {
      stopped.set(true);
    }
    if (current.getAndSet(replica) != null) {
      return;
    }
    gauge("halcyon.replica.leader", "1 when this replica leads", r -> r.isLeading() ? 1 : 0);
    gauge(
        "halcyon.replica.diverged",
        "1 when the shard's replicas differed at their last comparison",
        r -> r.status().role() == LogStatus.Role.STOPPED || !r.hasDiverged() ? 0 : 1);
    gauge(
        "halcyon.replica.stuck",
        "1 when this replica is behind or has no leader, and does not advance",
        r -> r.status().role() != LogStatus.Role.STOPPED && r.isStuck() ? 1 : 0);
    gauge("halcyon.replica.term", "Raft term", r -> r.status().term());
    gauge(
        "halcyon.replica.applied.index",
        "Last log entry applied to the store",
        r -> r.status().appliedIndex());
    gauge(
        "halcyon.replica.apply.lag.entries",
        "Entries committed and not yet applied",
        r -> Math.max(0, r.status().commitIndex() - r.status().appliedIndex()));
    gauge("halcyon.replica.log.bytes", "Size of the Raft log", r -> r.status().logBytes());
    gauge("halcyon.replica.queue.writes", "Writes waiting for evaluation", Source::queuedWrites);
    gauge(
        "halcyon.replica.queue.large",
        "Large reads, locks and commit chunks waiting for their tenant's turn",
        r -> r.largeCalls().waiting());
    gauge(
        "halcyon.replica.intents",
        "Unresolved intents, at the leader",
        r -> r.intentStats().count());
    gauge(
        "halcyon.replica.oldest.intent.seconds",
        "Age of the oldest unresolved intent, at the leader; 0 without one",
        r -> r.intentStats().oldest().toMillis() / 1000.0);
  }

  private void gauge(String name, String description, ToDoubleFunction<Source> value) {
    Gauge.builder(name, current, open -> read(open.get(), value))
        .description(description)
        .tags(tags)
        .register(registry);
  }

  private static double read(@Nullable Source replica, ToDoubleFunction<Source> value) {
    try {
      return replica == null ? 0 : value.applyAsDouble(replica);
    } catch (HalcyonException _) {
      // Starting or closed: a gauge must not throw.
      return 0;
    }
  }
}
