package io.halcyon.sql.engine.apply;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.store.SubscriptionProgress;
import io.halcyon.sql.catalog.store.SubscriptionStore;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.subscription.ChangeStream;
import io.halcyon.sql.subscription.StreamMessage;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Lsn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the source's transactions in order, each exactly once and atomically.
///
/// Small transactions are collected into a *group*, which one local transaction applies. A large
/// one gets a local transaction of its own, and is applied in chunks as it arrives. Either stores
/// the new position, provided that the stored one is still the old. So of two attempts to apply the
/// same transactions, as after a commit with an unknown outcome, only one can commit. Owned by the
/// job's thread.
final class StreamFollower {
  private static final Logger log = LoggerFactory.getLogger(StreamFollower.class);

  /// A group or a chunk is applied when it has reached one of these sizes.
  private static final int CHANGES_MAX = 4_000;

  private static final long BYTES_MAX = 8 << 20;

  /// A commit costs as much as hundreds of changes, so commits are at least this far apart unless
  /// their groups are full.
  private static final Duration COMMIT_INTERVAL = Duration.ofMillis(100);

  private static final Duration IDLE_COMMIT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final int ATTEMPTS_MAX = 10;

  private final CommitFence fence;
  private final ApplySession session;
  private final ChangeApplier applier;
  private final ChangeStream reader;
  private final SubscriptionProgress.Origin origin;
  private final PhysicalClock clock;

  private Lsn position;
  private long committedNanos;

  // Whether the last attempt to apply the next transactions had a serialization failure.
  private boolean contended;

  private final List<SourceTransaction> group = new ArrayList<>();
  private long groupChanges;
  private long groupBytes;

  // The transaction that is arriving; null between two.
  private @Nullable SourceTransaction arriving;

  /// A transaction of the source, without the chunks that have been applied.
  private static final class SourceTransaction {
    private final Lsn finishLsn;
    private final List<StreamMessage.Change> changes = new ArrayList<>();
    private long bytes;
    private long appliedChanges;
    private long missingRows;
    private Lsn endLsn = Lsn.NONE;
    private long commitMicros;

    SourceTransaction(Lsn finishLsn) {
      this.finishLsn = finishLsn;
    }
  }

  /// @param progress as stored; the reader has started at its position
  StreamFollower(
      CommitFence fence,
      ChangeApplier applier,
      ChangeStream reader,
      SubscriptionProgress.Origin origin,
      SubscriptionProgress progress,
      PhysicalClock clock) {
    this.fence = fence;
    this.session = applier.session();
    this.applier = applier;
    this.reader = reader;
    this.origin = origin;
    this.position = progress.applied().position();
    SubscriptionProgress.Problem problem = progress.errors().current();
    this.contended = problem != null && ApplyFailure.isSerializationFailure(problem.sqlState());
    this.clock = clock;
    this.committedNanos = clock.monotonicNanos() - IDLE_COMMIT_INTERVAL.toNanos();
  }

  /// Follows the source until `stopped` holds or an error is thrown.
  void run(BooleanSupplier stopped) {
    try {
      follow(stopped);
    } catch (ApplyFailure e) {
      if (!e.isTemporary()) {
        fence.recheck(
            now -> requirePosition(SubscriptionStore.progress(now, fence.subscription().id())));
      }
      throw e;
    }
  }

  private void follow(BooleanSupplier stopped) {
    while (!stopped.getAsBoolean()) {
      StreamMessage message = next();
      if (message != null) {
        receive(message);
      }
      boolean waits = message == null || message instanceof StreamMessage.Idle;
      if (groupChanges >= CHANGES_MAX
          || groupBytes >= BYTES_MAX
          || (waits && hasElapsed(COMMIT_INTERVAL))
          || hasElapsed(IDLE_COMMIT_INTERVAL)) {
        commitGroup();
      }
    }
  }

  /// A source that is lost may never send the complete transactions again.
  private @Nullable StreamMessage next() {
    try {
      return reader.next(POLL_INTERVAL);
    } catch (SqlError e) {
      commitGroup();
      throw e;
    }
  }

  private boolean hasElapsed(Duration interval) {
    return clock.monotonicNanos() - committedNanos >= interval.toNanos();
  }

  private void receive(StreamMessage message) {
    switch (message) {
      case StreamMessage.Begin(Lsn finishLsn) -> arriving = new SourceTransaction(finishLsn);
      case StreamMessage.Change change -> add(requireArriving(), change);
      case StreamMessage.Commit commit -> end(requireArriving(), commit);
      case StreamMessage.Idle idle -> {
        if (arriving == null && group.isEmpty() && hasElapsed(IDLE_COMMIT_INTERVAL)) {
          commitIdle(idle);
        }
      }
    }
  }

  private SourceTransaction requireArriving() {
    if (arriving == null) {
      throw new SqlError(
          SqlState.PROTOCOL_VIOLATION, "the publisher has sent a message outside a transaction");
    }
    return arriving;
  }

  private boolean isApplied(SourceTransaction transaction) {
    return transaction.finishLsn.compareTo(position) < 0;
  }

  private boolean isSkipped(SourceTransaction transaction) {
    return transaction.finishLsn.equals(fence.subscription().options().skipLsn());
  }

  private void add(SourceTransaction transaction, StreamMessage.Change change) {
    if (isApplied(transaction) || isSkipped(transaction)) {
      return;
    }
    transaction.changes.add(change);
    transaction.bytes += change.bytes();
    if (transaction.changes.size() >= CHANGES_MAX || transaction.bytes >= BYTES_MAX) {
      commitGroup();
      blaming(transaction, () -> applyChunk(transaction));
    }
  }

  private void applyChunk(SourceTransaction transaction) {
    if (transaction.appliedChanges == 0) {
      begin();
    }
    transaction.missingRows += applier.apply(transaction.changes, true);
    transaction.appliedChanges += transaction.changes.size();
    transaction.changes.clear();
    transaction.bytes = 0;
  }

  private void end(SourceTransaction transaction, StreamMessage.Commit commit) {
    arriving = null;
    transaction.endLsn = commit.endLsn();
    transaction.commitMicros = commit.micros();
    if (transaction.appliedChanges > 0) {
      blaming(
          transaction,
          () -> {
            applyChunk(transaction);
            commit(List.of(transaction), transaction.appliedChanges, transaction.missingRows);
          });
    } else if (!isApplied(transaction)) {
      group.add(transaction);
      groupChanges += Math.max(1, transaction.changes.size());
      groupBytes += transaction.bytes;
    }
  }

  private static void blaming(SourceTransaction transaction, Runnable work) {
    try {
      work.run();
    } catch (SqlError | ApplyFailure e) {
      throw ApplyFailure.of(e).ofTransaction(transaction.finishLsn);
    }
  }

  private void commitGroup() {
    if (!group.isEmpty()) {
      applyAndCommit(group);
      group.clear();
      groupChanges = 0;
      groupBytes = 0;
    }
  }

  /// Bisects transactions that fail together, so that all before the one at fault commit.
  private void applyAndCommit(List<SourceTransaction> transactions) {
    List<StreamMessage.Change> changes = new ArrayList<>();
    transactions.forEach(each -> changes.addAll(each.changes));
    boolean alone = transactions.size() == 1;
    for (int attempts = 1; ; attempts++) {
      try {
        begin();
        commit(transactions, changes.size(), applier.apply(changes, alone));
        return;
      } catch (SqlError | ApplyFailure e) {
        session.rollback();
        ApplyFailure failure = ApplyFailure.of(e);
        if (failure.isSerializationFailure() && attempts < ATTEMPTS_MAX) {
          contended = true;
          continue;
        }
        if (alone || failure.isTemporary()) {
          throw failure.ofTransaction(transactions.getFirst().finishLsn);
        }
        break;
      }
    }
    int half = transactions.size() / 2;
    applyAndCommit(transactions.subList(0, half));
    applyAndCommit(transactions.subList(half, transactions.size()));
  }

  /// The source has checked its deferrable constraints per statement at best, and the stream does
  /// not show where its statements end.
  private void begin() {
    session.begin(contended ? ApplySession.Isolation.LOCKING : ApplySession.Isolation.OPTIMISTIC);
    session.deferConstraints(true);
  }

  private void commit(List<SourceTransaction> transactions, long changes, long missingRows) {
    SourceTransaction last = transactions.getLast();
    var step =
        new SubscriptionProgress.Applied(
            last.endLsn, last.commitMicros, nowMicros(), transactions.size(), changes, missingRows);
    session.commit(storage -> fence.changeProgress(storage, stored -> advanced(stored, step)));
    contended = false;
    onCommitted(step.position());
    if (Lists.any(transactions, this::isSkipped)) {
      log.atInfo()
          .addKeyValue("subscription", fence.subscription().name())
          .addKeyValue("lsn", fence.subscription().options().skipLsn())
          .log("source transaction skipped");
    }
  }

  /// Stores a position without changes, so that the source can discard its log up to there.
  private void commitIdle(StreamMessage.Idle idle) {
    Lsn reached = idle.lsn().max(position);
    if (reached.equals(position) && idle.micros() == 0) {
      return;
    }
    var step = new SubscriptionProgress.Applied(reached, idle.micros(), nowMicros(), 0, 0, 0);
    fence.changeProgress(stored -> advanced(stored, step));
    onCommitted(reached);
  }

  private SubscriptionProgress advanced(
      SubscriptionProgress stored, SubscriptionProgress.Applied step) {
    requirePosition(stored);
    return stored.advanced(fence.subscription().revision(), origin, step);
  }

  private void requirePosition(SubscriptionProgress stored) {
    if (!stored.applied().position().equals(position)) {
      throw new CommitFence.Outdated();
    }
  }

  private void onCommitted(Lsn newPosition) {
    position = newPosition;
    committedNanos = clock.monotonicNanos();
    reader.confirm(newPosition);
    fence.lease().forgetSetbacks();
  }

  private long nowMicros() {
    return Calendar.ofUnixMillis(clock.wallMillis());
  }
}
