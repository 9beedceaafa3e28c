package io.halcyon.testkit.simulation;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.participant.ParticipantConfig;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a run of transactions adds to a world: keys, routers, an oracle, and what is left out.
final class TxnScene {
  static final List<Key> KEYS =
      List.of("k0", "k1", "k2", "k3", "k4", "k5").stream().map(Key::of).toList();
  static final Span ALL = new Span(Key.of("k"), Key.of("l"));

  private static final long CALM_MILLIS = 1_000;

  private final World world;
  private final Set<TxnWeakening> weakenings;
  private final TxnOracle oracle;
  // Whether requests grow old within the run.
  private final boolean forgets;
  private final double dawdling;
  private boolean moving;
  private boolean impatient;
  private boolean erasing;
  private boolean spilling;
  private boolean oneRoundReads;
  private boolean followerReads;
  private boolean inserting;
  private boolean sequence;
  private boolean holding;
  private boolean slowDisks;
  private boolean locking;
  private boolean handingOver;
  private final TxnLockChain lockChain = new TxnLockChain();
  private long participantsMade;
  private boolean calm;
  private long calmNanos;
  private final Map<TxnTurn, Integer> turns = new EnumMap<>(TxnTurn.class);
  private final List<TxnRouter> routers = new ArrayList<>();
  private final TxnRing ring = new TxnRing(KEYS);
  private TxnRing.Version first = ring.current();
  private @Nullable TxnSplit split;

  TxnScene(World world, Set<TxnWeakening> weakenings) {
    this.world = world;
    this.weakenings = Set.copyOf(weakenings);
    this.oracle = new TxnOracle(world);
    Scheduler scheduler = world.scheduler();
    this.forgets = scheduler.chance(0.3);
    this.dawdling = scheduler.chance(0.4) ? 0 : scheduler.random().nextDouble() * 0.5;
  }

  /// Returns whether a router lays the writes of the anchor's shard with the decision, rather than
  /// before it, as with nodes of the first release.
  boolean writesWithDecision() {
    return world.scheduler().chance(0.7);
  }

  long nowNanos() {
    return world.scheduler().now();
  }

  boolean weak(TxnWeakening weakening) {
    return weakenings.contains(weakening);
  }

  /// Small times, so that rare turns come often.
  ParticipantConfig participants() {
    boolean patient = weak(TxnWeakening.WAIT_FOR_THE_DEAD);
    return patient
        ? new ParticipantConfig(1_000_000, 15, 150, 10, 1_000_001, 1_000)
        : new ParticipantConfig(300, 15, 150, 10, forgets ? 2_000 : 60_000, 1_000);
  }

  CoordinatorConfig coordinators() {
    long lifetime = givesUp(0.3) ? world.scheduler().random().nextLong(10, 200) : lifetime();
    // A push that waits first is evaluated again at a tick, where it is not told from a read.
    long patience = weak(TxnWeakening.PUSH_WITHOUT_BOUND) ? 0 : 4;
    // With two shards, first attempts must lock at once for both ways of locking to be tried.
    // The impatient have so many pieces that some are still unsent when they give up.
    return new CoordinatorConfig(
        1_000,
        1 << 20,
        100,
        50,
        60,
        patience,
        0,
        800,
        lifetime,
        lifetime,
        8,
        impatient ? 1 : 3,
        1_000,
        12,
        1,
        impatient ? 1 : 100);
  }

  private long lifetime() {
    return forgets ? 1_200 : 3_000;
  }

  /// From now on sessions give up at any moment, and transactions have little time.
  void losePatience() {
    impatient = true;
  }

  /// From now on erasures run: see {@link TxnErasure}.
  void erase() {
    erasing = true;
  }

  boolean erasing() {
    return erasing;
  }

  /// From now on routers spill writes between any two statements.
  void spill() {
    spilling = true;
  }

  boolean spilling() {
    return spilling;
  }

  /// From now on reads are provisional, and many are index joins: see {@link TxnIndexReads}.
  void readInOneRound() {
    oneRoundReads = true;
  }

  /// From now on leaders close timestamps: see {@link TxnFollowerReads}.
  void readAtFollowers() {
    followerReads = true;
  }

  boolean followerReads() {
    return followerReads;
  }

  boolean oneRoundReads() {
    return oneRoundReads;
  }

  /// From now on shards read asynchronously and in pages: see {@link TxnDisk}.
  void slowDownDisks() {
    slowDisks = true;
  }

  boolean slowDisks() {
    return slowDisks;
  }

  /// From now on keys come and go, and many are written without being read.
  void insert() {
    inserting = true;
  }

  boolean inserting() {
    return inserting;
  }

  /// From now on transactions keep and prefetch rows, and patches are answered.
  void holdRows() {
    holding = true;
    locking = true;
    inserting = true;
  }

  boolean holding() {
    return holding;
  }

  /// From now on clients take values of a sequence instead of running transactions.
  void serveSequence() {
    sequence = true;
  }

  boolean servesSequence() {
    return sequence;
  }

  /// From now on shards know all lock modes, and most transactions lock.
  void lock() {
    locking = true;
  }

  boolean locking() {
    return locking;
  }

  /// From now on leaders change by plan, too, and locks are handed over.
  void handOver() {
    handingOver = true;
  }

  boolean handingOver() {
    return handingOver;
  }

  boolean plansLeaderChange() {
    return !calm && world.scheduler().chance(0.03);
  }

  TxnLockChain lockChain() {
    return lockChain;
  }

  /// Returns a seed for grant numbers that is far from all before, and in no order with them.
  long nextGrantSeed() {
    participantsMade++;
    return Long.reverse(participantsMade);
  }

  /// Returns whether somebody gives up now.
  boolean givesUp(double chance) {
    return impatient && !calm && world.scheduler().chance(chance);
  }

  /// Returns how long a router takes before it sends what ends a transaction: the time in which
  /// others meet it.
  long dawdle() {
    Scheduler scheduler = world.scheduler();
    return !calm && scheduler.chance(dawdling) ? scheduler.between(5, 400) : 0;
  }

  void calm() {
    calm = true;
    calmNanos = world.scheduler().now();
  }

  /// A mover has waited in vain, perhaps with keys that nobody serves: that counts as a fault.
  void stalled() {
    calmNanos = world.scheduler().now();
  }

  /// Returns whether faults had ended long before `bornNanos`: what is born then must not fail.
  boolean calmBefore(long bornNanos) {
    return calm && bornNanos - calmNanos > CALM_MILLIS * Scheduler.MILLI;
  }

  /// Counts a turn that a run has taken.
  void count(TxnTurn turn) {
    turns.merge(turn, 1, Integer::sum);
  }

  Map<TxnTurn, Integer> turns() {
    return Map.copyOf(turns);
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
      routers.add(new TxnRouter(world, this, i));
    }
    routers.forEach(TxnRouter::start);
  }

  /// Begins with one shard, which splits before any key moves.
  void beginUnsplit() {
    world.withoutSecondShard();
    split = new TxnSplit(world, this, ring.unsplit());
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

  /// Returns the ring with which everything begins.
  TxnRing.Version first() {
    return first;
  }

  /// Returns who owns a key now.
  ShardId shardOf(Key key) {
    return ring.current().shardOf(key);
  }
}
