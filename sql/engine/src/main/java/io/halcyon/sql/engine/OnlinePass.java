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

/// Does the work of a change of the schema while others go on writing to its table (docs/adr/0050).
///
/// The table is taken part by part, in the order of its keys. Meanwhile the keys of the rows that
/// change are gathered, and round by round what is done is brought to a later snapshot. So at all
/// times *the draft is what the rows before `next` come to at `at`*, and no snapshot gets old. Only
/// for the last round, and until the commit, are writers kept away. That nobody has written after
/// that round is validated, so a gate that is lost costs a restart and never an entry.
///
/// The rounds are those of "side-file" builds: Mohan and Narang, *Algorithms for Creating Indexes
/// for Very Large Tables Without Quiescing Updates*, 1992, section 3; the side-file is the shards'
/// own history. Owned by one thread.
final class OnlinePass implements AutoCloseable {
  /// So few changed rows are left to the last round.
  private static final int ROWS_OF_LAST_ROUND = 200;

  /// So often a pass that rests looks whether it is to end.
  private static final Duration LOOK = Duration.ofMillis(100);

  /// Shards vouch for so old a timestamp without being waited for.
  private static final long LAG = HlcTimestamp.packMillis(1_000);

  private final StoredEngine engine;
  private final RowWork work;
  private final List<Integer> drafts;
  private final Runnable working;
  private final RowWorker worker;
  private final Draft draft;
  private final KeyWatch changed;
  private final PassPace pace;

  /// The first key that is still to be read; null if none is.
  private byte @Nullable [] next;

  private long at;
  private long rows;
  private boolean sound = true;

  /// Begins, or goes on from where somebody was who cannot write any more.
  ///
  /// @param from null to begin
  /// @param notAfter the greatest timestamp at which anything may be written, for now
  /// @param working called now and then; may throw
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
    // Before the drafts are taken, because they expire unless the pass makes progress.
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

  /// Returns false if a step has failed half way: then only a checkpoint can be gone on from.
  boolean isSound() {
    return sound;
  }

  long rows() {
    return rows;
  }

  /// Takes the next part of the table, and what had changed a while before it began; rests if its
  /// session has set a limit.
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

  /// Follows the changes as long as that leaves less to do.
  void catchUp() {
    long before = Long.MAX_VALUE;
    for (long moved = reach(engine.now());
        moved > ROWS_OF_LAST_ROUND && moved < before;
        moved = reach(engine.now())) {
      before = moved;
    }
  }

  /// Brings the draft to a snapshot or a later one; returns how many rows had changed.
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

  /// Returns from where another can go on.
  ///
  /// @param now a timestamp above all that was written so far, and below all that will be
  JobRun.Checkpoint checkpoint(String digest, long now) {
    TableStatistics known = engine.statistics().of(work.after().id());
    return new JobRun.Checkpoint(
        digest, drafts, now, next, at, rows, known == null ? 0 : known.rows());
  }

  /// Has the drafts kept for as long as a transaction lasts.
  void belongTo(EngineTransaction transaction) {
    drafts.forEach(transaction.drafts()::add);
  }

  /// Makes the last round, and has a transaction's catalog lead to the draft.
  ///
  /// @param transaction keeps others away from the work's tables, and has just run its statement
  /// @param same the work that this has come to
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
