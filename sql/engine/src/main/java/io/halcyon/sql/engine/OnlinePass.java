package io.halcyon.sql.engine;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.StorageNumbers;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.KeyWatch;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.Draft;
import io.halcyon.sql.table.RowWork;
import io.halcyon.sql.table.RowWorker;
import io.halcyon.sql.table.VectorTraining;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Backfills a shadow table or index while other transactions continue to write to the table
/// (docs/adr/0050).
///
/// The table is read in chunks, in key order. Meanwhile the keys of changed rows are collected, and
/// each catch-up round brings the finished part to a later snapshot. The invariant is that *the
/// shadow data reflects the rows before `next` as of `at`*, so no snapshot gets old. Writers are
/// blocked only from the last round until the commit. The commit validates that nothing was written
/// after that round, so a lost metadata lock costs a restart and never an index entry.
///
/// The rounds are those of "side-file" builds: Mohan and Narang, *Algorithms for Creating Indexes
/// for Very Large Tables Without Quiescing Updates*, 1992, section 3; the side-file is the shards'
/// MVCC history. Owned by one thread.
final class OnlinePass implements AutoCloseable {
  /// Catching up stops when a round has at most this many changed rows.
  private static final int ROWS_OF_LAST_ROUND = 200;

  /// How often a throttled backfill checks for cancellation while it sleeps.
  private static final Duration LOOK = Duration.ofMillis(100);

  /// Shards have already resolved a timestamp this old, so a round up to it does not wait.
  private static final long LAG = HlcTimestamp.packMillis(1_000);

  private final StoredEngine engine;
  private final RowWork work;
  private final List<Integer> drafts;
  private final Runnable working;
  private final RowWorker worker;
  private final Draft draft;
  private final KeyWatch changed;
  private final PassPace pace;

  /// The first key that is still to be read; null when the whole table has been read.
  private byte @Nullable [] next;

  private long at;
  private long rows;
  private boolean sound = true;

  /// Starts a backfill, or resumes that of an earlier owner which can no longer write.
  ///
  /// @param from the checkpoint to resume from; null to start
  /// @param notAfter supplies the current upper bound for write timestamps
  /// @param working called periodically; may throw
  OnlinePass(
      StoredEngine engine,
      RowWork work,
      SessionContext session,
      JobRun.@Nullable Checkpoint from,
      LongSupplier notAfter,
      Runnable working) {
    Storage storage = engine.storage();
    this.engine = engine;
    this.work = work;
    this.working = working;
    this.pace = PassPace.of(session.services());
    // Train before allocating the shadow storage ids, because they expire unless the backfill makes
    // progress.
    VectorTraining training =
        from == null
            ? VectorTraining.of(
                work,
                () -> engine.worker(work, work.after(), session),
                storage,
                engine.config().statementBytesMax(),
                working)
            : null;
    this.drafts =
        from == null
            ? StorageNumbers.drafts(storage, work.after().group(), work.draftCount())
            : from.drafts();
    this.worker = engine.worker(work, work.storedUnder(drafts), session);
    if (training != null) {
      training.store(worker, storage, notAfter);
    }
    this.draft =
        new Draft(storage, worker, drafts, engine.config().statementBytesMax(), notAfter, working);
    if (from == null) {
      this.next = worker.rows().start();
      this.at = engine.now();
    } else {
      this.next = from.next();
      this.at = from.rowsAt();
      this.rows = from.rows();
      draft.rollBack(from.draftsAt(), engine::now);
    }
    this.changed = storage.watch(worker.watched().stream().map(KeyRange::start).toList(), at);
  }

  boolean hasParts() {
    return next != null;
  }

  /// Returns false if a step has failed halfway. The backfill can then only resume from a
  /// checkpoint.
  boolean isSound() {
    return sound;
  }

  long rows() {
    return rows;
  }

  /// Backfills the next chunk, and catches up to shortly before the chunk began. Then sleeps if the
  /// session has set a rate limit.
  void nextPart() {
    long begun = engine.now() - LAG;
    long since = engine.clock().monotonicNanos();
    KeyRange left = new KeyRange(Objects.requireNonNull(next), worker.rows().end(), null);
    sound = false;
    byte[] end =
        engine
            .storage()
            .<Optional<byte[]>>lookAt(
                at, snapshot -> Optional.ofNullable(worker.stride(snapshot, left, pace.partRows())))
            .orElse(null);
    KeyRange part = end == null ? left : new KeyRange(left.start(), end, null);
    long taken = engine.storage().lookAt(at, snapshot -> draft.add(part, snapshot));
    rows += taken;
    next = end;
    sound = true;
    long ended = engine.clock().monotonicNanos();
    Duration rest = pace.done(taken, Duration.ofNanos(ended - since));
    var _ = reach(begun);
    if (hasParts()) {
      rest(rest.minusNanos(engine.clock().monotonicNanos() - ended));
    }
  }

  private void rest(Duration time) {
    for (Duration left = time; left.isPositive(); left = left.minus(LOOK)) {
      working.run();
      Patience.pause(left.compareTo(LOOK) < 0 ? left : LOOK);
    }
  }

  /// Runs catch-up rounds for as long as they get smaller.
  void catchUp() {
    long before = Long.MAX_VALUE;
    for (long moved = reach(engine.now());
        moved > ROWS_OF_LAST_ROUND && moved < before;
        moved = reach(engine.now())) {
      before = moved;
    }
  }

  /// Brings the shadow data to a timestamp or a later one. Returns the number of changed rows.
  private long reach(long timestamp) {
    KeyRange all = worker.rows();
    KeyRange done = next == null ? all : new KeyRange(all.start(), next, null);
    long moved = 0;
    while (at < timestamp) {
      sound = false;
      KeyWatch.Round round = changed.next(timestamp, working);
      draft.move(done, round.keys(), at, round.upTo());
      at = round.upTo();
      sound = true;
      moved += round.keys().size();
    }
    return moved;
  }

  /// Returns a checkpoint from which another process can resume.
  ///
  /// @param now a timestamp above all writes so far and below all future ones
  JobRun.Checkpoint checkpoint(String digest, long now) {
    TableStatistics known = engine.statistics().of(work.after().id());
    return new JobRun.Checkpoint(
        digest, drafts, now, next, at, rows, known == null ? 0 : known.rows());
  }

  /// Keeps the shadow storage ids alive for as long as a transaction lasts.
  void belongTo(EngineTransaction transaction) {
    drafts.forEach(transaction.drafts()::add);
  }

  /// Runs the last round, and points a transaction's catalog to the shadow data.
  ///
  /// @param transaction holds exclusive metadata locks on the tables, and has just run the
  ///   statement
  /// @param same the backfill plan that this run of the statement produced
  void conclude(EngineTransaction transaction, RowWork same) {
    var _ = reach(transaction.storage().readTimestamp());
    worker.watched().forEach(range -> transaction.storage().relyOn(range, at));
    TableDescriptor table = same.storedUnder(drafts);
    transaction.edit().put(table);
    transaction.catalogChanged();
    belongTo(transaction);
    if (same.rewrite() != null) {
      transaction.changes().loaded(table, rows);
    }
    transaction.advance();
  }

  @Override
  public void close() {
    changed.close();
    draft.close();
  }
}
