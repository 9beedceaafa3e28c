package io.halcyon.simulation;

/// Mutations that each disable one rule of the transaction protocol, at its interfaces or between
/// its components. The simulation must detect each.
public enum TxnMutation {
  /// C2: outcomes and versions are returned without waiting for the floor.
  FORGET_FLOOR,
  /// C1: reads do not wait for a bound.
  READ_WITHOUT_BOUND,
  /// C1: prepares and one-phase commits ignore the low-water mark.
  PREPARE_BELOW_LOW_WATER,
  /// C1: decisions ignore the low-water mark.
  DECIDE_BELOW_LOW_WATER,
  /// C1: a push succeeds without a bound.
  PUSH_WITHOUT_BOUND,
  /// C1: a request is reported as undecided without a bound.
  STATUS_WITHOUT_BOUND,
  /// C1: proposals count as applied, and are acknowledged, when they are appended.
  ANSWER_BEFORE_APPLIED,
  /// S2: an entry takes effect although it was evaluated in another term.
  EFFECT_OF_OTHER_TERM,
  /// T1: reads are not recorded in the timestamp cache.
  READS_NOT_NOTED,
  /// T1: range reads are not recorded in the timestamp cache.
  RANGES_NOT_NOTED,
  /// T1: a writer finds the read of a prefix only under its whole key.
  PREFIX_READ_AS_POINT,
  /// T1: the timestamp cache evicts without raising its low-water mark.
  CACHE_FORGETS,
  /// A refresh succeeds without any check.
  SKIP_REFRESH,
  /// One-phase commits do not validate their reads.
  SKIP_ONE_PHASE_CHECKS,
  /// A decision may be at or below a push.
  DECISION_IGNORES_PUSHES,
  /// The anchor may decide a commit timestamp above the one up to which the reads were validated.
  DECISION_PASSES_READS,
  /// A read above a reserved timestamp neither waits for the commit nor pushes it.
  READ_PASSES_RESERVATION,
  /// The commit timestamp ignores the participants' prepare timestamps.
  IGNORE_PREPARED_TIMESTAMP,
  /// Intents are resolved as committed before the decision is made.
  RESOLVE_BEFORE_DECISION,
  /// The commit is acknowledged to the client before the decision is made.
  ANSWER_BEFORE_DECISION,
  /// An attempt that may still commit is abandoned without recording an abort.
  ABANDON_WITHOUT_RECORD,
  /// A silent coordinator's transaction is treated as aborted without recording the abort.
  RECOVER_WITHOUT_RECORD,
  /// A late prepare writes resolved intents again.
  PREPARE_OF_RESOLVED_LAYS_INTENT,
  /// Reads ignore intents that may have committed below the read timestamp.
  READ_PASSES_INTENT,
  /// An intent is ignored although its transaction was pushed only to a lower timestamp.
  PUSH_COUNTS_FOR_LATER_READS,
  /// T3: the outcome of a request is not stored.
  FORGET_REQUEST,
  /// T3: the outcome of a request that wrote nothing is not stored.
  FORGET_REFUSED_REQUEST,
  /// The first-committer-wins rule is not checked.
  IGNORE_BASIS,
  /// Locked rows are not validated at commit, although locks are lost with their leader.
  TRUST_LOCKS,
  /// A one-phase commit ignores its maximum commit timestamp.
  COMMIT_TOO_LATE,
  /// Requests older than the deduplication horizon are evaluated again.
  EVALUATE_OLD_REQUESTS,
  /// Silent coordinators never time out.
  WAIT_FOR_THE_DEAD,
  /// Coordinators do not report which transactions they wait for.
  DEADLOCKS_UNSEEN,
  /// A commit of spilled writes is decided when its first batch is prepared.
  DECIDE_AFTER_FIRST_BATCH,
  /// The record of a commit of spilled writes is removed when its first batch is resolved.
  FORGET_AFTER_FIRST_BATCH,
  /// A key that was presumed absent is written although it exists.
  INSERT_OVERWRITES,
  /// A patch is written as the whole value, ignoring the existing one.
  PATCH_OVERWRITES,
  /// Locked rows that a refresh has skipped count as refreshed.
  SKIPPED_ROWS_REFRESHED,
  /// A commit without writes does not validate the rows that a refresh has skipped.
  SKIPPED_ROWS_NOT_VALIDATED,
  /// A patch's result is returned, but not stored with the request's outcome.
  PATCH_ANSWER_FORGOTTEN,
  /// C1: a deposed leader serves a sequence from memory.
  SEQUENCE_WITHOUT_BOUND,
  /// C2: a sequence's values are returned before the floor has passed their log entry.
  SEQUENCE_WITHOUT_FLOOR,
  /// Only the requested values are logged, not those served from memory afterwards.
  SEQUENCE_NOT_LOGGED_AHEAD,
  /// The position that is written back omits the last value.
  SEQUENCE_WRITTEN_BACK_SHORT,
  /// H1: a leader keeps granting and releasing locks while it saves them.
  HANDOVER_WHILE_SERVING,
  /// H2: a leader serves without having removed the saved locks.
  HANDOVER_LEAVES_PAGES,
  /// H3: a shard keeps the locks of keys that it has given up.
  HANDOVER_OF_KEYS_GIVEN_UP,
  /// H4: a deposed leader serves again after its successor has taken the saved locks.
  HANDOVER_RESUMED_WHEN_DEPOSED,
  /// Leadership is transferred before all locks are saved.
  HANDOVER_AFTER_TRANSFER,
  /// A commit does not verify that the locks on its written keys are still held.
  WRITTEN_LOCKS_NOT_VERIFIED,
  /// A commit does not verify its other locks, but only that their values are unchanged.
  READ_LOCKS_NOT_VERIFIED,
  /// `NO_KEY_EXCLUSIVE` locks admit `SHARED` ones, and each other.
  NO_KEY_LOCKS_SHARED,
  /// Writes that change a key do not wait for `KEY_SHARED` locks.
  KEY_CHANGES_PASS_KEY_SHARE,
  /// A `KEY_SHARED` lock is verified, but a key may then change below the commit timestamp.
  KEY_SHARE_NOT_PINNED,
  /// A follower reads above its closed timestamp.
  FOLLOWER_READS_UNCLOSED,
  /// A follower ignores intents.
  FOLLOWER_IGNORES_INTENTS,
  /// A leader keeps writing below its closed timestamp.
  CLOSED_WITHOUT_PROMISE,
  /// T2: a coordinator keeps a provisional read result that is newer than the snapshot.
  NEWER_ANSWER_KEPT,
  /// T2: a query without a coordinator keeps such a result.
  QUERY_KEEPS_NEWER_ANSWER,
  /// T1: the snapshot is above the timestamp at which a shard recorded its provisional read.
  SNAPSHOT_ABOVE_LEAST_CLOCK,
  /// T5: the snapshot is taken from the versions that were read, not from the leaders' clocks.
  SNAPSHOT_AT_NEWEST_VERSION,
  /// T1: the rows of an index join are not recorded in the timestamp cache.
  JOINED_ROWS_NOT_NOTED,
  /// R1: a shard follows index entries to rows that it does not own.
  JOIN_IGNORES_OWNERSHIP,
  /// An asynchronous read takes versions and intents from different states.
  READ_WITHOUT_SNAPSHOT,
  /// Prefetched versions are used although a later change has been applied.
  STALE_PREFETCH,
  /// A page of intents is used although a later change has been applied.
  STALE_INTENT_PAGE,
  /// The validation of a range ends with its first page.
  VALIDATION_OF_FIRST_PAGE,
  /// A one-phase commit does not count as in flight while it is validated.
  VALIDATION_WITHOUT_RESERVATION,
  /// A new leader does not index the intents of earlier terms.
  EARLIER_INTENTS_NOT_INDEXED,
  /// R1: the parent of a split keeps serving the child's keys.
  SPLIT_KEEPS_KEYS,
  /// R2: a replica that crashes between the split entry and the checkpoint does not write it later.
  SPLIT_NOT_REDONE,
  /// R2: the checkpoint is taken after later entries were applied.
  SPLIT_CHECKPOINT_LATE,
  /// C1: the child does not inherit the parent's bound.
  SPLIT_WITHOUT_BOUND,
  /// The split entry does not wait until all locks are saved.
  SPLIT_BEFORE_LOCKS_SAVED,
  /// R3: a replica of the child that has no data stands for election.
  EMPTY_CHILD_STANDS,
  /// R4: a shard purges all keys that it does not own.
  PURGE_OF_UNOWNED,
  /// R4: keys that have moved back are still purged.
  PURGE_OF_RETURNED,
  /// R5: a replica goes on dropping the records of discarded keys that have moved back.
  PURGE_OF_READMITTED,
  /// R5: of discarded keys that move back, only the records that the leader still has are deleted.
  CLEAR_WHAT_THE_LEADER_HAS,
  /// A commit whose keys were separated is prepared without checking whether it was decided.
  REGROUP_WITHOUT_STATUS,

  /// An erasure removes commit records while older transactions can still prepare.
  ERASE_WITHOUT_FENCE,

  /// An erasure removes commit records without waiting for older intents.
  ERASE_DESPITE_INTENTS,

  /// A replay's results are not compared with those that the client has seen.
  REPLAY_NOT_COMPARED,
  /// A read that found nothing is not replayed.
  EMPTY_RESULT_NOT_RECORDED,
  /// A scan is replayed only up to its last row.
  END_OF_SCAN_NOT_RECORDED,
  /// A commit whose outcome is unknown is replayed.
  AMBIGUOUS_COMMIT_REPLAYED,
  /// The write of a new key is not validated, although the commit does not verify its lock either.
  INSERT_TRUSTS_ITS_LOCK,
  /// A search reads a locked key instead of waiting, even if a commit has an intent on it.
  SEARCH_PASSES_INTENT,
  /// Writes from before the end of a snapshot are validated from the later snapshot.
  WRITES_FOLLOW_THE_SNAPSHOT,
  /// T1: a batch's timestamp exceeds only the reads of its first key.
  BATCH_BELOW_READ,
  /// A batch blocks the writers of all keys between its first and its last.
  BATCH_LOCKS_ITS_SPAN,
  /// A batch blocks only the writers of its first key.
  BATCH_LOCKS_ITS_FIRST_KEY,
  /// A late prepare writes a batch although its attempt is marked as ended.
  BATCH_AFTER_MARKER,
  /// All writes on a shard form one batch, and so one log entry.
  BATCH_UNBOUNDED,
  /// A new leader does not index the batches of earlier terms.
  NEW_LEADER_MISSES_BATCHES,
  /// A commit record is removed when one shard has resolved its batches.
  FORGET_AFTER_ONE_SHARD,
  /// A follower read ignores batches.
  FOLLOWER_IGNORES_BATCHES,
  /// An export does not wait for batches.
  EXPORT_IGNORES_BATCHES,
  /// The resolved timestamp passes batches, so a feed misses their writes.
  RESOLVED_TIMESTAMP_IGNORES_BATCHES,
  /// An erasure removes commit records without waiting for older batches.
  ERASE_DESPITE_BATCHES,
  /// R2: the child of a split does not inherit batches.
  SPLIT_WITHOUT_BATCHES,
  /// R1: each half of a split resolves all keys of a batch.
  HALF_RESOLVES_ALL_KEYS,
  /// R4: a purge removes a batch that has a key of the other half.
  PURGE_OF_BATCHES,
  /// A coordinator resolves only on the shards that it prepared on, although the ring has changed.
  RESOLVE_ALL_IGNORES_RING,
  /// A shard reports a resolution as complete to a coordinator with a stale ring.
  RESOLVE_ALL_NOT_FENCED,
  /// The source of a move releases its keys while it has batches, which stay behind.
  MOVE_DESPITE_BATCHES,
  /// The markers of ended attempts are not moved.
  MOVE_WITHOUT_MARKERS,
  /// Liveness: a call that has waited for a lock gets it, but is not answered until it is resent.
  LOCK_WAITER_NOT_WOKEN,

  /// Liveness: a router does not resend a read that a former leader has refused.
  REFUSED_READ_NOT_RESENT,
  /// Liveness: a leader closes the timestamp that a distant commit has reserved.
  CLOSING_IGNORES_RESERVATIONS,
  /// R1: the source serves moving keys until the ring assigns them to the target.
  MOVE_WITHOUT_FREEZE,
  /// C1: the target may write below reads that the source has served.
  MOVE_WITHOUT_LOW_WATER,
  /// T3: the source's request outcomes are not moved.
  MOVE_WITHOUT_REQUESTS,
  /// The source's intents are not moved.
  MOVE_WITHOUT_INTENTS,
  /// The source's transaction records are not moved.
  MOVE_WITHOUT_RECORDS,
  /// T3: the target does not adopt the source's deduplication horizon.
  MOVE_WITHOUT_MARK,
  /// The target accepts records from any move session, however stale.
  MOVE_WITHOUT_SESSIONS,
  /// Ranges are read in parts although keys have moved between the parts.
  READ_ACROSS_MOVES;

  /// Returns whether the mutation concerns the commit of spilled writes.
  public boolean ofSpilling() {
    return this == DECIDE_AFTER_FIRST_BATCH || this == FORGET_AFTER_FIRST_BATCH;
  }

  /// Returns whether the mutation concerns intent batches.
  public boolean ofBatches() {
    return compareTo(BATCH_BELOW_READ) >= 0 && compareTo(MOVE_WITHOUT_MARKERS) <= 0;
  }

  /// Returns whether the mutation concerns blind inserts or patches.
  public boolean ofBlindWrites() {
    return this == INSERT_OVERWRITES || this == PATCH_OVERWRITES;
  }

  /// Returns whether the mutation concerns the four lock modes, or the verification of locks.
  public boolean ofLockModes() {
    return compareTo(WRITTEN_LOCKS_NOT_VERIFIED) >= 0 && compareTo(KEY_SHARE_NOT_PINNED) <= 0;
  }

  /// Returns whether the mutation concerns cached rows, or the results of patches.
  public boolean ofHeldRows() {
    return compareTo(SKIPPED_ROWS_REFRESHED) >= 0 && compareTo(PATCH_ANSWER_FORGOTTEN) <= 0;
  }

  /// Returns whether the mutation concerns reads at closed timestamps.
  public boolean ofFollowerReads() {
    return compareTo(FOLLOWER_READS_UNCLOSED) >= 0 && compareTo(CLOSED_WITHOUT_PROMISE) <= 0;
  }

  /// Returns whether the mutation concerns sequences.
  public boolean ofSequences() {
    return compareTo(SEQUENCE_WITHOUT_BOUND) >= 0 && compareTo(SEQUENCE_WRITTEN_BACK_SHORT) <= 0;
  }

  /// Returns whether the mutation concerns the handover of locks.
  public boolean ofHandover() {
    return compareTo(HANDOVER_WHILE_SERVING) >= 0 && compareTo(HANDOVER_AFTER_TRANSFER) <= 0;
  }

  /// Returns whether the mutation concerns provisional reads or index joins.
  public boolean ofOneRoundReads() {
    return compareTo(NEWER_ANSWER_KEPT) >= 0 && compareTo(JOIN_IGNORES_OWNERSHIP) <= 0;
  }

  /// Returns whether the mutation concerns asynchronous reads or paging.
  public boolean ofSlowDisks() {
    return compareTo(READ_WITHOUT_SNAPSHOT) >= 0 && compareTo(EARLIER_INTENTS_NOT_INDEXED) <= 0;
  }

  /// Returns whether the mutation breaks no invariant, and only prevents progress.
  public boolean ofLiveness() {
    return compareTo(LOCK_WAITER_NOT_WOKEN) >= 0 && compareTo(CLOSING_IGNORES_RESERVATIONS) <= 0;
  }

  /// Returns whether the mutation concerns replays.
  public boolean ofReplay() {
    return compareTo(REPLAY_NOT_COMPARED) >= 0 && compareTo(AMBIGUOUS_COMMIT_REPLAYED) <= 0;
  }

  /// Returns whether the mutation concerns the locks of inserts and searches, or ended snapshots.
  public boolean ofKeyLocks() {
    return compareTo(INSERT_TRUSTS_ITS_LOCK) >= 0 && compareTo(WRITES_FOLLOW_THE_SNAPSHOT) <= 0;
  }

  /// Returns whether the mutation concerns erasures.
  public boolean ofErasure() {
    return this == ERASE_WITHOUT_FENCE || this == ERASE_DESPITE_INTENTS;
  }

  /// Returns whether the mutation concerns shard splits.
  public boolean ofSplits() {
    return compareTo(SPLIT_KEEPS_KEYS) >= 0 && compareTo(REGROUP_WITHOUT_STATUS) <= 0;
  }

  /// Returns whether the mutation concerns keys that move between shards.
  public boolean ofMovement() {
    return compareTo(MOVE_WITHOUT_FREEZE) >= 0;
  }
}
