package io.halcyon.simulation;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.participant.ParticipantConfig;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The state that a transaction simulation adds to the cluster: keys, routers, an oracle, and the
/// enabled features and mutations.
final class TxnSimulationContext {
  static final List<Key> KEYS =
      List.of("k0", "k1", "k2", "k3", "k4", "k5").stream().map(Key::of).toList();
  static final Span ALL = new Span(Key.of("k"), Key.of("l"));

  static final long TICK_MILLIS = 10;
  private static final int CHUNK_KEYS_MAX = 3;
  private static final long CALM_MILLIS = 1_000;

  private final SimulatedCluster cluster;
  private final Set<TxnMutation> mutations = EnumSet.noneOf(TxnMutation.class);
  private final TxnOracle oracle;
  // Whether requests pass the deduplication horizon within the run.
  private boolean forgets;
  private final double delayChance;
  private boolean moving;
  private boolean abandoning;
  private boolean erasing;
  private boolean spilling;
  private boolean batching;
  private boolean writingMany;
  private boolean oneRoundReads;
  private boolean followerReads;
  private boolean inserting;
  private boolean sequence;
  private boolean holding;
  private boolean slowDisks;
  private boolean locking;
  private boolean lockingKeys;
  private boolean lockingFirst;
  private boolean handingOver;
  private final TxnLockChain lockChain = new TxnLockChain();
  private long participantsMade;
  private boolean calm;
  private long calmNanos;
  private boolean probing;
  private boolean watched;
  private boolean hasLatency;
  private final Map<TxnCoveragePoint, Integer> coverage = new EnumMap<>(TxnCoveragePoint.class);
  private final List<TxnRouter> routers = new ArrayList<>();
  private final TxnRing ring = new TxnRing(KEYS);
  private TxnRing.Version first = ring.current();
  private @Nullable TxnSplit split;
  private @Nullable TxnStalls stalls;
  private TxnColocation colocation = TxnColocation.NONE;

  TxnSimulationContext(SimulatedCluster cluster, Set<TxnMutation> mutations) {
    this.cluster = cluster;
    this.mutations.addAll(mutations);
    this.oracle = new TxnOracle(cluster, this);
    Scheduler scheduler = cluster.scheduler();
    this.forgets = scheduler.chance(0.3);
    this.delayChance = scheduler.chance(0.4) ? 0 : scheduler.random().nextDouble() * 0.5;
  }

  long nowNanos() {
    return cluster.scheduler().now();
  }

  boolean hasMutation(TxnMutation mutation) {
    return mutations.contains(mutation);
  }

  boolean checksLiveness() {
    return mutations.stream().allMatch(TxnMutation::ofLiveness);
  }

  /// Uses short timeouts, so that rare paths are taken often. Runs with latency use those of
  /// production.
  ParticipantConfig participants() {
    boolean neverTimesOut = hasMutation(TxnMutation.WAIT_FOR_THE_DEAD);
    if (hasLatency) {
      return ParticipantConfig.DEFAULT;
    }
    return neverTimesOut
        ? new ParticipantConfig(1_000_000, 15, 150, TICK_MILLIS, 1_000_001, 1_000, 2 << 20)
        : new ParticipantConfig(
            300, 15, 150, TICK_MILLIS, forgets ? 2_000 : 60_000, 1_000, 2 << 20);
  }

  CoordinatorConfig coordinators() {
    if (hasLatency) {
      return CoordinatorConfig.DEFAULT;
    }
    long lifetime = givesUp(0.3) ? cluster.scheduler().random().nextLong(10, 200) : lifetime();
    // A delayed push is evaluated again at a tick, where the mutation cannot tell it from a read.
    long pushDelayMillis = hasMutation(TxnMutation.PUSH_WITHOUT_BOUND) ? 0 : 4;
    // With two shards, first attempts must lock immediately, so that both ways of locking are
    // exercised. Sessions that give up use so many chunks that some are still unsent at that point.
    return new CoordinatorConfig(
        1_000,
        1 << 20,
        100,
        50,
        60,
        pushDelayMillis,
        0,
        800,
        lifetime,
        lifetime,
        8,
        chunkKeysMax(),
        chunkKeysMax(),
        batching && cluster.scheduler().chance(0.85) ? 1 : Integer.MAX_VALUE,
        1_000,
        12,
        1,
        abandoning ? 1 : 100);
  }

  private int chunkKeysMax() {
    if (hasMutation(TxnMutation.BATCH_UNBOUNDED)) {
      return KEYS.size();
    }
    return abandoning ? 1 : CHUNK_KEYS_MAX;
  }

  /// Returns how many keys of batches one log entry may write or resolve.
  int entryKeysMax() {
    return hasLatency ? CoordinatorConfig.DEFAULT.batchedKeysMax() : CHUNK_KEYS_MAX;
  }

  private long lifetime() {
    return forgets ? 1_200 : 3_000;
  }

  /// Makes sessions give up at random moments, and shortens transaction lifetimes.
  void abandonAtRandom() {
    abandoning = true;
  }

  /// Leaves out all faults, and checks for stalls: see {@link TxnStalls}.
  void omitFaults() {
    stalls = new TxnStalls(this, cluster.scheduler());
    forgets = false;
  }

  /// Returns null in a run with faults, and once the liveness check may add one.
  @Nullable TxnStalls stalls() {
    return calm ? null : stalls;
  }

  /// Enables erasures: see {@link TxnErasure}.
  void erase() {
    erasing = true;
  }

  boolean erasing() {
    return erasing;
  }

  /// Makes routers spill writes between any two commands.
  void spill() {
    spilling = true;
  }

  boolean spilling() {
    return spilling;
  }

  /// Makes most attempts prepare intent batches. One write is then enough for a batch.
  void batch() {
    batching = true;
  }

  /// Makes half of the transactions write most of the keys.
  void writeMany() {
    writingMany = true;
  }

  /// Returns the keys that such transactions choose from. A mutation of the keys between those of a
  /// batch needs gaps, which are otherwise rare.
  List<Key> keysOfLarge() {
    return hasMutation(TxnMutation.BATCH_LOCKS_ITS_SPAN)
        ? List.of(KEYS.get(0), KEYS.get(1), KEYS.get(4))
        : KEYS;
  }

  boolean writingMany() {
    return writingMany;
  }

  /// Makes reads provisional, and many of them index joins: see {@link TxnIndexReads}.
  void readInOneRound() {
    oneRoundReads = true;
  }

  /// Makes leaders close timestamps: see {@link TxnFollowerReads}.
  void readAtFollowers() {
    followerReads = true;
  }

  boolean followerReads() {
    return followerReads;
  }

  /// Gives routers a round trip of up to 300 ms to the nodes. In some runs the nodes are as far
  /// from each other, or take up to 20 ms for each step.
  void addLatency() {
    hasLatency = true;
    Scheduler scheduler = cluster.scheduler();
    cluster.network().roundTrips(roundTrip(), scheduler.chance(0.3) ? roundTrip() : 0);
    for (Machine machine : cluster.machines()) {
      if (scheduler.chance(0.2)) {
        machine.slowDown(scheduler.random().nextLong(20 * Scheduler.MILLI));
      }
    }
  }

  private long roundTrip() {
    return Math.min(300, cluster.scheduler().random().nextLong(60, 400)) * Scheduler.MILLI;
  }

  /// Makes leaders close timestamps with the short lag that a watch needs.
  void watch() {
    watched = true;
  }

  boolean watched() {
    return watched;
  }

  boolean oneRoundReads() {
    return oneRoundReads;
  }

  /// Makes shards read asynchronously and in pages: see {@link TxnDisk}.
  void slowDownDisks() {
    slowDisks = true;
  }

  boolean slowDisks() {
    return slowDisks;
  }

  /// Enables inserts and deletions of keys, many of them blind writes.
  void insert() {
    inserting = true;
  }

  boolean inserting() {
    return inserting;
  }

  /// Makes transactions cache and prefetch rows, and patches return their results.
  void holdRows() {
    holding = true;
    locking = true;
    inserting = true;
  }

  boolean holding() {
    return holding;
  }

  /// Makes clients take values from a sequence instead of running transactions.
  void serveSequence() {
    sequence = true;
  }

  boolean servesSequence() {
    return sequence;
  }

  /// Enables all lock modes, and makes most transactions take locks.
  void lock() {
    locking = true;
  }

  boolean locking() {
    return locking;
  }

  /// Makes most transactions lock keys as SQL statements do: see {@link TxnKeyLocks}.
  void lockKeys() {
    lockingKeys = true;
    locking = true;
  }

  boolean lockingKeys() {
    return lockingKeys;
  }

  /// Makes half of the programs those of {@link TxnLockFirst}.
  void lockFirst() {
    lockingFirst = true;
  }

  boolean lockingFirst() {
    return lockingFirst;
  }

  /// Enables planned leader changes with lock handover.
  void handOver() {
    handingOver = true;
  }

  boolean handingOver() {
    return handingOver;
  }

  boolean plansLeaderChange() {
    return !calm && cluster.scheduler().chance(0.03);
  }

  TxnLockChain lockChain() {
    return lockChain;
  }

  /// Returns a seed for grant numbers that is far from all earlier seeds, and not ordered with
  /// them.
  long nextGrantSeed() {
    participantsMade++;
    return Long.reverse(participantsMade);
  }

  /// Returns whether a session gives up now.
  boolean givesUp(double chance) {
    return abandoning && !calm && cluster.scheduler().chance(chance);
  }

  /// Returns a router's delay before it sends a commit or resolve request. During this time other
  /// transactions run into its intents.
  long commitDelay() {
    Scheduler scheduler = cluster.scheduler();
    return !calm && stalls == null && scheduler.chance(delayChance) ? scheduler.between(5, 400) : 0;
  }

  void calm() {
    calm = true;
    calmNanos = cluster.scheduler().now();
  }

  /// Records that the cluster is stable and idle, and that only probes run from now on.
  void beginProbing() {
    probing = true;
  }

  void endProbing() {
    probing = false;
  }

  boolean probing() {
    return probing;
  }

  /// Records that a mover timed out, possibly leaving keys that no shard serves. This counts as a
  /// fault.
  void stalled() {
    calmNanos = cluster.scheduler().now();
  }

  /// Returns whether the faults ended long before `bornNanos`. A transaction that starts then must
  /// not fail.
  boolean calmBefore(long bornNanos) {
    return calm && bornNanos - calmNanos > cluster.scheduler().nanos(CALM_MILLIS);
  }

  /// Counts a coverage point that the run has reached.
  void count(TxnCoveragePoint coveragePoint) {
    if (!probing) {
      coverage.merge(coveragePoint, 1, Integer::sum);
    }
  }

  Map<TxnCoveragePoint, Integer> coverage() {
    return Map.copyOf(coverage);
  }

  TxnOracle oracle() {
    return oracle;
  }

  List<TxnRouter> routers() {
    return routers;
  }

  /// Starts routers.
  void route(int count) {
    for (int i = 0; i < count; i++) {
      routers.add(new TxnRouter(cluster, this, i));
    }
    routers.forEach(TxnRouter::start);
  }

  /// Gives groups of keys one token each. Must precede {@link #beginUnsplit}.
  void colocate(TxnColocation groups) {
    colocation = groups;
    ring.colocate(groups);
    first = ring.current();
  }

  TxnColocation colocation() {
    return colocation;
  }

  /// Starts with one shard, which splits before any key moves.
  void beginUnsplit() {
    cluster.withoutSecondShard();
    split = new TxnSplit(cluster, this, ring.unsplit());
    first = ring.current();
    split.start();
  }

  /// Returns null in a run without a split.
  @Nullable TxnSplit split() {
    return split;
  }

  boolean splitUnfinished() {
    return split != null && !split.finished();
  }

  /// Lets keys move between the shards.
  void move() {
    moving = true;
  }

  boolean moving() {
    return moving;
  }

  TxnRing ring() {
    return ring;
  }

  /// Returns the initial ring.
  TxnRing.Version first() {
    return first;
  }

  /// Returns the shard that currently owns a key.
  ShardId shardOf(Key key) {
    return ring.current().shardOf(key);
  }
}
