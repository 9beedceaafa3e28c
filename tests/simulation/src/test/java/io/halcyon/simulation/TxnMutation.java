package io.halcyon.simulation;

/// Mutations that each disable one rule of the transaction protocol, at its interfaces or between
/// its components. The simulation must detect each.
public enum TxnMutation {
  /// C2: outcomes and versions are returned without waiting for the floor.
  FORGET_FLOOR(TxnScenario.BASIC, 1),
  /// C1: reads do not wait for a bound.
  READ_WITHOUT_BOUND(TxnScenario.BASIC, 363),
  /// C1: prepares and one-phase commits ignore the low-water mark.
  PREPARE_BELOW_LOW_WATER(TxnScenario.BASIC, 1),
  /// C1: decisions ignore the low-water mark.
  DECIDE_BELOW_LOW_WATER(TxnScenario.BASIC, 3),
  /// C1: a push succeeds without a bound.
  PUSH_WITHOUT_BOUND(TxnScenario.BASIC, 3),
  /// C1: a request is reported as undecided without a bound.
  STATUS_WITHOUT_BOUND(TxnScenario.BASIC, 1),
  /// C1: proposals count as applied, and are acknowledged, when they are appended.
  ANSWER_BEFORE_APPLIED(TxnScenario.BASIC, 2),
  /// S2: an entry takes effect although it was evaluated in another term.
  EFFECT_OF_OTHER_TERM(TxnScenario.BASIC, 19),
  /// T1: reads are not recorded in the timestamp cache.
  READS_NOT_NOTED(TxnScenario.BASIC, 1),
  /// T1: range reads are not recorded in the timestamp cache.
  RANGES_NOT_NOTED(TxnScenario.BASIC, 1),
  /// T1: a writer finds the read of a prefix only under its whole key.
  PREFIX_READ_AS_POINT(TxnScenario.BASIC, 1),
  /// T1: the timestamp cache evicts without raising its low-water mark.
  CACHE_FORGETS(TxnScenario.BASIC, 1),
  /// A refresh succeeds without any check.
  SKIP_REFRESH(TxnScenario.BASIC, 363),
  /// One-phase commits do not validate their reads.
  SKIP_ONE_PHASE_CHECKS(TxnScenario.BASIC, 248),
  /// A decision may be at or below a push.
  DECISION_IGNORES_PUSHES(TxnScenario.BASIC, 3),
  /// The anchor may decide a commit timestamp above the one up to which the reads were validated.
  DECISION_PASSES_READS(TxnScenario.BASIC, 2),
  /// A read above a reserved timestamp neither waits for the commit nor pushes it.
  READ_PASSES_RESERVATION(TxnScenario.BASIC, 3),
  /// The commit timestamp ignores the participants' prepare timestamps.
  IGNORE_PREPARED_TIMESTAMP(TxnScenario.BASIC, 3),
  /// Intents are resolved as committed before the decision is made.
  RESOLVE_BEFORE_DECISION(TxnScenario.BASIC, 1),
  /// The commit is acknowledged to the client before the decision is made.
  ANSWER_BEFORE_DECISION(TxnScenario.BASIC, 1),
  /// An attempt that may still commit is abandoned without recording an abort.
  ABANDON_WITHOUT_RECORD(TxnScenario.CANCELLATIONS, 66),
  /// A silent coordinator's transaction is treated as aborted without recording the abort.
  RECOVER_WITHOUT_RECORD(TxnScenario.BASIC, 38),
  /// A late prepare writes resolved intents again.
  PREPARE_OF_RESOLVED_LAYS_INTENT(TxnScenario.BASIC, 70),
  /// Reads ignore intents that may have committed below the read timestamp.
  READ_PASSES_INTENT(TxnScenario.BASIC, 4),
  /// An intent is ignored although its transaction was pushed only to a lower timestamp.
  PUSH_COUNTS_FOR_LATER_READS(TxnScenario.BASIC, 2),
  /// T3: the outcome of a request is not stored.
  FORGET_REQUEST(TxnScenario.BASIC, 1),
  /// T3: the outcome of a request that wrote nothing is not stored.
  FORGET_REFUSED_REQUEST(TxnScenario.BASIC, 1),
  /// The first-committer-wins rule is not checked.
  IGNORE_BASIS(TxnScenario.BASIC, 3),
  /// Locked rows are not validated at commit, although locks are lost with their leader.
  TRUST_LOCKS(TxnScenario.BASIC, 11),
  /// A one-phase commit ignores its maximum commit timestamp.
  COMMIT_TOO_LATE(TxnScenario.BASIC, 171),
  /// Requests older than the deduplication horizon are evaluated again.
  EVALUATE_OLD_REQUESTS(TxnScenario.BASIC, 4),
  /// Silent coordinators never time out.
  WAIT_FOR_THE_DEAD(TxnScenario.BASIC, 247),
  /// Coordinators do not report which transactions they wait for.
  DEADLOCKS_UNSEEN(TxnScenario.BASIC, 171),
  /// A commit of spilled writes is decided when its first batch is prepared.
  DECIDE_AFTER_FIRST_BATCH(TxnScenario.SPILLS, 3),
  /// The record of a commit of spilled writes is removed when its first batch is resolved.
  FORGET_AFTER_FIRST_BATCH(TxnScenario.SPILLS, 85),
  /// A key that was presumed absent is written although it exists.
  INSERT_OVERWRITES(TxnScenario.BLIND_WRITES, 1),
  /// A patch is written as the whole value, ignoring the existing one.
  PATCH_OVERWRITES(TxnScenario.BLIND_WRITES, 1),
  /// Locked rows that a refresh has skipped count as refreshed.
  SKIPPED_ROWS_REFRESHED(TxnScenario.HELD_ROWS, 9),
  /// A commit without writes does not validate the rows that a refresh has skipped.
  SKIPPED_ROWS_NOT_VALIDATED(TxnScenario.HELD_ROWS, 1),
  /// A session reports an error without validating the rows that a refresh has skipped.
  SKIPPED_ROWS_NOT_CHECKED_BEFORE_ERROR(TxnScenario.STALLS, 1),
  /// A patch's result is returned, but not stored with the request's outcome.
  PATCH_ANSWER_FORGOTTEN(TxnScenario.HELD_ROWS, 363),
  /// C1: a deposed leader serves a sequence from memory.
  SEQUENCE_WITHOUT_BOUND(TxnScenario.SEQUENCES, 1),
  /// C2: a sequence's values are returned before the floor has passed their log entry.
  SEQUENCE_WITHOUT_FLOOR(TxnScenario.SEQUENCES, 1),
  /// Only the requested values are logged, not those served from memory afterwards.
  SEQUENCE_NOT_LOGGED_AHEAD(TxnScenario.SEQUENCES, 1),
  /// The position that is written back omits the last value.
  SEQUENCE_WRITTEN_BACK_SHORT(TxnScenario.SEQUENCES, 1),
  /// H1: a leader keeps granting and releasing locks while it saves them.
  HANDOVER_WHILE_SERVING(TxnScenario.HANDOVERS, 1),
  /// H2: a leader serves without having removed the saved locks.
  HANDOVER_LEAVES_PAGES(TxnScenario.HANDOVERS, 1),
  /// H3: a shard keeps the locks of keys that it has given up.
  HANDOVER_OF_KEYS_GIVEN_UP(TxnScenario.HANDOVERS, 2),
  /// H4: a deposed leader serves again after its successor has taken the saved locks.
  HANDOVER_RESUMED_WHEN_DEPOSED(TxnScenario.HANDOVERS, 104),
  /// Leadership is transferred before all locks are saved.
  HANDOVER_AFTER_TRANSFER(TxnScenario.HANDOVERS, 3),
  /// A commit does not verify that the locks on its written keys are still held.
  WRITTEN_LOCKS_NOT_VERIFIED(TxnScenario.LOCK_MODES, 66),
  /// A commit does not verify its other locks, but only that their values are unchanged.
  READ_LOCKS_NOT_VERIFIED(TxnScenario.LOCK_MODES, 21),
  /// `NO_KEY_EXCLUSIVE` locks admit `SHARED` ones, and each other.
  NO_KEY_LOCKS_SHARED(TxnScenario.LOCK_MODES, 59),
  /// Writes that change a key do not wait for `KEY_SHARED` locks.
  KEY_CHANGES_PASS_KEY_SHARE(TxnScenario.LOCK_MODES, 3),
  /// A `KEY_SHARED` lock is verified, but a key may then change below the commit timestamp.
  KEY_SHARE_NOT_PINNED(TxnScenario.LOCK_MODES, 26),
  /// A follower reads above its closed timestamp.
  FOLLOWER_READS_UNCLOSED(TxnScenario.FOLLOWER_READS, 1),
  /// A follower ignores intents.
  FOLLOWER_IGNORES_INTENTS(TxnScenario.FOLLOWER_READS, 171),
  /// A leader keeps writing below its closed timestamp.
  CLOSED_WITHOUT_PROMISE(TxnScenario.FOLLOWER_READS, 1),
  /// T2: a coordinator keeps a provisional read result that is newer than the snapshot.
  NEWER_ANSWER_KEPT(TxnScenario.ONE_ROUND_READS, 5),
  /// T2: a query without a coordinator keeps such a result.
  QUERY_KEEPS_NEWER_ANSWER(TxnScenario.ONE_ROUND_READS, 1),
  /// T2: a query without a coordinator takes a shard's page for the whole of its ranges.
  QUERY_IGNORES_UNREAD_RANGES(TxnScenario.ONE_ROUND_READS, 5),
  /// T1: the snapshot is above the timestamp at which a shard recorded its provisional read.
  SNAPSHOT_ABOVE_LEAST_CLOCK(TxnScenario.ONE_ROUND_READS, 1),
  /// T5: the snapshot is taken from the versions that were read, not from the leaders' clocks.
  SNAPSHOT_AT_NEWEST_VERSION(TxnScenario.ONE_ROUND_READS, 1),
  /// T1: a read that is admitted without a step is not recorded in the timestamp cache.
  DIRECT_READ_NOT_NOTED(TxnScenario.ONE_ROUND_READS, 1),
  /// T2: a read goes to the store despite intents and writes in flight.
  DIRECT_READ_NOT_ADMITTED(TxnScenario.ONE_ROUND_READS, 1),
  /// A single operation does not see the writes of those before it in its proposal.
  OPERATION_MISSES_ITS_GROUP(TxnScenario.ONE_ROUND_READS, 15),
  /// T1: the rows of an index join are not recorded in the timestamp cache.
  JOINED_ROWS_NOT_NOTED(TxnScenario.ONE_ROUND_READS, 1),
  /// R1: a shard follows index entries to rows that it does not own.
  JOIN_IGNORES_OWNERSHIP(TxnScenario.ONE_ROUND_READS, 1),
  /// An asynchronous read takes versions and intents from different states.
  READ_WITHOUT_SNAPSHOT(TxnScenario.SLOW_DISKS, 1),
  /// Prefetched versions are used although a later change has been applied.
  STALE_PREFETCH(TxnScenario.SLOW_DISKS, 1),
  /// A page of intents is used although a later change has been applied.
  STALE_INTENT_PAGE(TxnScenario.SLOW_DISKS, 7),
  /// The validation of a range ends with its first page.
  VALIDATION_OF_FIRST_PAGE(TxnScenario.SLOW_DISKS, 11),
  /// A one-phase commit does not count as in flight while it is validated.
  VALIDATION_WITHOUT_RESERVATION(TxnScenario.SLOW_DISKS, 4),
  /// A new leader does not index the intents of earlier terms.
  EARLIER_INTENTS_NOT_INDEXED(TxnScenario.SLOW_DISKS, 3),
  /// R1: the parent of a split keeps serving the child's keys.
  SPLIT_KEEPS_KEYS(TxnScenario.SPLITS, 1),
  /// R2: a replica that crashes between the split entry and the checkpoint does not write it later.
  SPLIT_NOT_REDONE(TxnScenario.SPLITS, 4),
  /// R2: the checkpoint is taken after later entries were applied.
  SPLIT_CHECKPOINT_LATE(TxnScenario.SPLITS, 1),
  /// C1: the child does not inherit the parent's bound.
  SPLIT_WITHOUT_BOUND(TxnScenario.SPLITS, 1),
  /// The split entry does not wait until all locks are saved.
  SPLIT_BEFORE_LOCKS_SAVED(TxnScenario.SPLITS, 5),
  /// R3: a replica of the child that has no data stands for election.
  EMPTY_CHILD_STANDS(TxnScenario.SPLITS, 1),
  /// R4: a shard purges all keys that it does not own.
  PURGE_OF_UNOWNED(TxnScenario.SPLITS, 32),
  /// R4: keys that have moved back are still purged.
  PURGE_OF_RETURNED(TxnScenario.SPLITS, 4),
  /// R5: a replica goes on dropping the records of discarded keys that have moved back.
  PURGE_OF_READMITTED(TxnScenario.SPLITS, 8),
  /// R5: of discarded keys that move back, only the records that the leader still has are deleted.
  CLEAR_WHAT_THE_LEADER_HAS(TxnScenario.SPLITS, 28),
  /// A commit whose keys were separated is prepared without checking whether it was decided.
  REGROUP_WITHOUT_STATUS(TxnScenario.SPLITS, 1),

  /// An erasure removes commit records while older transactions can still prepare.
  ERASE_WITHOUT_FENCE(TxnScenario.ERASURES, 46),

  /// An erasure removes commit records without waiting for older intents.
  ERASE_DESPITE_INTENTS(TxnScenario.ERASURES, 20),

  /// The write of a new key is not validated, although the commit does not verify its lock either.
  INSERT_TRUSTS_ITS_LOCK(TxnScenario.KEY_LOCKS, 43),
  /// A commit ignores its minimum commit timestamp.
  COMMIT_TOO_EARLY(TxnScenario.KEY_LOCKS, 3),
  /// A search reads a locked key instead of waiting, even if a commit has an intent on it.
  SEARCH_PASSES_INTENT(TxnScenario.KEY_LOCKS, 1),
  /// Writes from before the end of a snapshot are validated from the later snapshot.
  WRITES_FOLLOW_THE_SNAPSHOT(TxnScenario.KEY_LOCKS, 54),
  /// A lock that a statement takes before its read does not begin the statement's snapshot.
  LOCK_FIRST_KEEPS_NO_SNAPSHOT(TxnScenario.LOCK_FIRST, 45),
  /// Such a lock begins a snapshot above the timestamp at which the shard has read the row.
  LOCK_FIRST_SNAPSHOT_ABOVE_READ(TxnScenario.LOCK_FIRST, 22),
  /// T1: a batch's timestamp exceeds only the reads of its first key.
  BATCH_BELOW_READ(TxnScenario.BATCHES, 3),
  /// A batch blocks the writers of all keys between its first and its last.
  BATCH_LOCKS_ITS_SPAN(TxnScenario.BATCHES, 16),
  /// A batch blocks only the writers of its first key.
  BATCH_LOCKS_ITS_FIRST_KEY(TxnScenario.BATCHES, 1),
  /// A late prepare writes a batch although its attempt is marked as ended.
  BATCH_AFTER_MARKER(TxnScenario.BATCHES, 7),
  /// All writes on a shard form one batch, and so one log entry.
  BATCH_UNBOUNDED(TxnScenario.BATCHES, 6),
  /// A new leader does not index the batches of earlier terms.
  NEW_LEADER_MISSES_BATCHES(TxnScenario.BATCHES, 1),
  /// A commit record is removed when one shard has resolved its batches.
  FORGET_AFTER_ONE_SHARD(TxnScenario.BATCHES, 1),
  /// A follower read ignores batches.
  FOLLOWER_IGNORES_BATCHES(TxnScenario.BATCHES, 10),
  /// An export does not wait for batches.
  EXPORT_IGNORES_BATCHES(TxnScenario.BATCHES, 6),
  /// The resolved timestamp passes batches, so a feed misses their writes.
  RESOLVED_TIMESTAMP_IGNORES_BATCHES(TxnScenario.BATCHES, 6),
  /// An erasure removes commit records without waiting for older batches.
  ERASE_DESPITE_BATCHES(TxnScenario.BATCHES, 53),
  /// R2: the child of a split does not inherit batches.
  SPLIT_WITHOUT_BATCHES(TxnScenario.BATCHES, 6),
  /// R1: each half of a split resolves all keys of a batch.
  HALF_RESOLVES_ALL_KEYS(TxnScenario.BATCHES, 6),
  /// R4: a purge removes a batch that has a key of the other half.
  PURGE_OF_BATCHES(TxnScenario.BATCHES, 45),
  /// A coordinator resolves only on the shards that it prepared on, although the ring has changed.
  RESOLVE_ALL_IGNORES_RING(TxnScenario.BATCHES, 22),
  /// A shard reports a resolution as complete to a coordinator with a stale ring.
  RESOLVE_ALL_NOT_FENCED(TxnScenario.BATCHES, 21),
  /// The source of a move releases its keys while it has batches, which stay behind.
  MOVE_DESPITE_BATCHES(TxnScenario.BATCHES, 1),
  /// The markers of ended attempts are not moved.
  MOVE_WITHOUT_MARKERS(TxnScenario.BATCHES, 7),
  /// Liveness: a call that has waited for a lock gets it, but is not answered until it is resent.
  LOCK_WAITER_NOT_WOKEN(TxnScenario.BASIC, 3),

  /// Liveness: a router does not resend a read that a former leader has refused.
  REFUSED_READ_NOT_RESENT(TxnScenario.BASIC, 1),
  /// Liveness: a lock keeps the id of the attempt that took it, although a later one holds it.
  INHERITED_LOCK_NAMES_EARLIER_ATTEMPT(TxnScenario.STALLS, 9),
  /// Liveness: retries do not report which transactions they wait for.
  WAITS_OF_LATER_ATTEMPTS_UNSEEN(TxnScenario.STALLS, 4),
  /// Liveness: a leader closes the timestamp that a distant commit has reserved.
  CLOSING_IGNORES_RESERVATIONS(TxnScenario.SLOW_LINKS, 1),
  /// R1: the source serves moving keys until the ring assigns them to the target.
  MOVE_WITHOUT_FREEZE(TxnScenario.MOVES, 3),
  /// C1: the target may write below reads that the source has served.
  MOVE_WITHOUT_LOW_WATER(TxnScenario.MOVES, 2278),
  /// T3: the source's request outcomes are not moved.
  MOVE_WITHOUT_REQUESTS(TxnScenario.MOVES, 3),
  /// The source's intents are not moved.
  MOVE_WITHOUT_INTENTS(TxnScenario.MOVES, 13),
  /// The source's transaction records are not moved.
  MOVE_WITHOUT_RECORDS(TxnScenario.MOVES, 63),
  /// T3: the target does not adopt the source's deduplication horizon.
  MOVE_WITHOUT_MARK(TxnScenario.MOVES, 1),
  /// The target accepts records from any move session, however stale.
  MOVE_WITHOUT_SESSIONS(TxnScenario.MOVES, 207),
  /// Ranges are read in parts although keys have moved between the parts.
  READ_ACROSS_MOVES(TxnScenario.MOVES, 3),
  /// A move takes only some keys of a colocation group.
  MOVE_DIVIDES_COLOCATION_GROUP(TxnScenario.COLOCATION, 3),
  /// A range that begins in a colocation group goes only to its owner, wherever it ends.
  RANGE_ROUTED_BY_ITS_START(TxnScenario.COLOCATION, 12),
  /// The former owner of a colocation group answers a router with a stale ring.
  COLOCATED_RANGE_NOT_FENCED(TxnScenario.COLOCATION, 11);

  private final TxnScenario scenario;
  private final long detectingSeed;

  TxnMutation(TxnScenario scenario, long detectingSeed) {
    this.scenario = scenario;
    this.detectingSeed = detectingSeed;
  }

  /// Returns the scenario that exercises the removed clause.
  TxnScenario scenario() {
    return scenario;
  }

  /// Returns a seed of the scenario that is known to detect the mutation.
  long detectingSeed() {
    return detectingSeed;
  }

  /// Returns whether the mutation breaks no invariant, and only prevents progress.
  public boolean ofLiveness() {
    return compareTo(LOCK_WAITER_NOT_WOKEN) >= 0 && compareTo(CLOSING_IGNORES_RESERVATIONS) <= 0;
  }
}
