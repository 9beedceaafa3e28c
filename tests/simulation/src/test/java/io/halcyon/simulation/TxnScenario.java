package io.halcyon.simulation;

/// What a run of {@link TxnSimulation} concentrates on. Each scenario has one feature in every run,
/// and its seed adds others.
enum TxnScenario {
  /// Reads, scans, locks and writes.
  BASIC(250),
  /// Keys move between the shards throughout the run.
  MOVES(70),
  /// Sessions give up at random moments.
  CANCELLATIONS(40),
  /// Writes are spilled, and committed in batches of one.
  SPILLS(40),
  /// Transactions of many writes prepare intent batches.
  BATCHES(40),
  /// Keys are inserted, patched and deleted, mostly without a read.
  BLIND_WRITES(40),
  /// Transactions cache and prefetch rows.
  HELD_ROWS(20),
  /// Clients share a sequence.
  SEQUENCES(15),
  /// All four lock modes, upgrades and savepoints.
  LOCK_MODES(40),
  /// Transactions lock keys as SQL statements do.
  KEY_LOCKS(35),
  /// Locks are handed over at planned leader changes.
  HANDOVERS(15),
  /// Provisional reads, index joins, and queries and single operations without a coordinator.
  ONE_ROUND_READS(40),
  /// Shards read asynchronously and in pages.
  SLOW_DISKS(40),
  /// One shard splits, and keys then move between the halves while these purge.
  SPLITS(15),
  /// Erasures run beside the transactions.
  ERASURES(15),
  /// All replicas are read at closed timestamps.
  FOLLOWER_READS(10),
  /// Slow links, slow nodes and a watch.
  SLOW_LINKS(20),
  /// Retries hold locks for long, and nothing fails.
  STALLS(20),
  /// Some or all keys are in colocation groups, which move between the shards.
  COLOCATION(40),
  /// `READ_COMMITTED` statements lock their row before they read it.
  LOCK_FIRST(15);

  private final int seeds;

  TxnScenario(int seeds) {
    this.seeds = seeds;
  }

  /// Returns how many seeds the release tier runs.
  int seeds() {
    return seeds;
  }

  /// Enables the features of one seed.
  void configure(TxnSimulationContext context, long seed) {
    Features features = new Features(context, seed);
    switch (this) {
      case BASIC -> {}
      case MOVES -> context.move();
      case CANCELLATIONS -> features.cancellations();
      case SPILLS -> features.spills();
      case BATCHES -> features.batches();
      case BLIND_WRITES -> features.blindWrites();
      case HELD_ROWS -> features.heldRows();
      case SEQUENCES -> features.sequences();
      case LOCK_MODES -> features.lockModes();
      case KEY_LOCKS -> features.keyLocks();
      case HANDOVERS -> features.handovers();
      case ONE_ROUND_READS -> features.oneRoundReads();
      case SLOW_DISKS -> features.slowDisks();
      case SPLITS -> features.splits();
      case ERASURES -> features.erasures();
      case FOLLOWER_READS -> features.followerReads();
      case SLOW_LINKS -> features.slowLinks();
      case STALLS -> features.stalls();
      case COLOCATION -> features.colocation();
      case LOCK_FIRST -> features.lockFirst();
    }
  }

  /// Draws each scenario's further features from the seed's remainders, so that a few consecutive
  /// seeds combine them all.
  private record Features(TxnSimulationContext context, long seed) {
    void cancellations() {
      context.abandonAtRandom();
      oneIn(3, context::move);
    }

    void spills() {
      context.spill();
      oneIn(2, context::lock);
      oneIn(3, context::move);
      oneIn(5, context::abandonAtRandom);
      oneIn(7, context::insert);
    }

    void batches() {
      context.batch();
      context.writeMany();
      switch (Math.floorMod(seed, 3)) {
        case 0 -> split();
        case 1 -> context.move();
        default -> someIn(2, 4, context::erase);
      }
      oneIn(2, context::readAtFollowers);
      someIn(2, 5, context::spill);
      someIn(2, 7, context::slowDownDisks);
      someIn(3, 11, context::lock);
      oneIn(13, context::abandonAtRandom);
    }

    void blindWrites() {
      context.insert();
      oneIn(3, context::move);
      oneIn(4, context::abandonAtRandom);
    }

    void heldRows() {
      context.holdRows();
      oneIn(3, context::move);
      if (seed % 5 == 0) {
        context.abandonAtRandom();
      } else if (seed % 6 == 0) {
        split();
      } else if (seed % 7 == 0) {
        context.handOver();
      } else {
        oneIn(4, context::slowDownDisks);
      }
    }

    void sequences() {
      context.serveSequence();
      oneIn(2, context::move);
      oneIn(3, context::slowDownDisks);
      oneIn(4, this::split);
    }

    void lockModes() {
      context.lock();
      oneIn(3, context::move);
      oneIn(4, context::abandonAtRandom);
      oneIn(5, context::insert);
    }

    void keyLocks() {
      context.lockKeys();
      oneIn(3, context::move);
      if (seed % 8 != 0) {
        context.holdRows();
      }
      if (seed % 5 == 0) {
        context.abandonAtRandom();
      } else if (seed % 7 == 0) {
        context.handOver();
      } else {
        oneIn(11, context::spill);
      }
    }

    void handovers() {
      context.lock();
      context.handOver();
      oneIn(2, context::move);
    }

    void oneRoundReads() {
      context.readInOneRound();
      oneIn(2, context::slowDownDisks);
      oneIn(3, context::move);
      someIn(2, 5, context::insert);
      oneIn(7, context::lock);
      oneIn(11, context::abandonAtRandom);
    }

    void slowDisks() {
      context.slowDownDisks();
      oneIn(3, context::move);
      oneIn(4, context::lock);
      oneIn(5, context::insert);
      oneIn(7, context::abandonAtRandom);
      someIn(2, 11, context::spill);
    }

    void splits() {
      split();
      oneIn(2, context::lock);
      oneIn(3, context::insert);
      oneIn(5, context::spill);
      oneIn(7, context::slowDownDisks);
    }

    void erasures() {
      context.erase();
      oneIn(3, context::move);
      oneIn(4, context::abandonAtRandom);
    }

    void followerReads() {
      context.readAtFollowers();
      oneIn(2, context::move);
      oneIn(3, context::slowDownDisks);
      oneIn(4, this::split);
      oneIn(5, context::insert);
      oneIn(7, context::spill);
    }

    void slowLinks() {
      context.addLatency();
      context.watch();
      oneIn(2, context::holdRows);
      oneIn(2, context::readInOneRound);
      oneIn(3, context::readAtFollowers);
      oneIn(5, context::move);
      oneIn(7, context::spill);
    }

    void stalls() {
      context.omitFaults();
      context.lock();
      oneIn(2, context::holdRows);
    }

    void colocation() {
      context.colocate(TxnColocation.of(seed));
      context.move();
      oneIn(3, this::split);
      someIn(2, 5, context::readInOneRound);
      someIn(2, 7, context::holdRows);
      someIn(2, 11, context::slowDownDisks);
      someIn(3, 13, context::readAtFollowers);
    }

    void lockFirst() {
      context.lockKeys();
      context.holdRows();
      context.lockFirst();
      oneIn(3, context::move);
      oneIn(4, context::slowDownDisks);
      if (seed % 5 == 0) {
        context.abandonAtRandom();
      } else {
        oneIn(7, context::handOver);
      }
    }

    /// The mover performs the split, with a handover of the locks.
    private void split() {
      context.move();
      context.handOver();
      context.beginUnsplit();
    }

    private void oneIn(int seeds, Runnable feature) {
      someIn(1, seeds, feature);
    }

    private void someIn(int some, int seeds, Runnable feature) {
      if (Math.floorMod(seed, seeds) < some) {
        feature.run();
      }
    }
  }
}
