package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Keeps a transaction from using a sequence value or a clock reading that is older than a row that
/// it reads (docs/internals/replay.md#order-of-sequence-values).
///
/// In PostgreSQL that follows from one snapshot, taken before the first draw. Here the snapshot
/// moves when a lock finds a newer row, and in a replay. A read that would break the order is a
/// conflict, after which the transaction draws again. Owned by the session's thread.
public final class InputOrder implements ReadObserver {
  private static final String CLOCK_IS_OLDER = "this one read the clock before that write";

  private static final int PAGE_ROWS = 1_000;

  private final ToLongFunction<SequenceDescriptor> positions;
  private final StartTimeOrder startTimes;
  private final List<DrawnValues> sequences = new ArrayList<>();
  // By the storage id and index number that keys begin with; empty for keys outside shared tables.
  private final Map<Long, Optional<DrawnColumns>> indexes = new HashMap<>();
  // Null between attempts, and at READ COMMITTED, where PostgreSQL keeps no such order either.
  private @Nullable EngineTransaction transaction;
  // The snapshot at the attempt's first reading of the clock; 0 if there is none.
  private long clockSnapshot;

  /// @param positions returns the last value that a sequence has given to anyone
  public InputOrder(ToLongFunction<SequenceDescriptor> positions, PhysicalClock clock) {
    this.positions = positions;
    this.startTimes = new StartTimeOrder(clock);
  }

  /// Follows the session's current attempt.
  ///
  /// @param current null if there is none, or it has no fixed snapshot
  public void follow(@Nullable EngineTransaction current) {
    transaction = current;
    indexes.clear();
    if (current != null) {
      startTimes.onAttemptBegun();
      current.storage().observeReads(this);
    }
  }

  /// @param hasSentResults as in {@link io.halcyon.sql.retry.Restart}
  public void onRestart(boolean hasSentResults) {
    startTimes.onRestart(hasSentResults);
    clockSnapshot = 0;
    sequences.forEach(DrawnValues::onRestart);
  }

  public void onTransactionEnd() {
    startTimes.onTransactionEnd();
    clockSnapshot = 0;
    sequences.clear();
  }

  /// See {@link io.halcyon.sql.statement.TransactionControl#useStartTime}.
  public long useStartTime(long micros, boolean ofLaterStatement, BooleanSupplier replaceable) {
    EngineTransaction current = transaction;
    if (current == null) {
      return startTimes.use(micros, 0, replaceable);
    }
    if (ofLaterStatement) {
      // The time may be much later than the snapshot, at which the transaction could commit.
      current.storage().commitAfterPresent();
    }
    long snapshot =
        startTimes.isOutdated() ? takeSnapshot(current) : current.storage().readTimestamp();
    // The next statement would replace the snapshot of an attempt that has used no table.
    return startTimes.use(micros, current.isRestartable() ? 0 : snapshot, replaceable);
  }

  public StartTimeOrder startTimes() {
    return startTimes;
  }

  /// Returns whether the attempt has used a start time that must follow the rows that it meets.
  public boolean usesStartTime() {
    return transaction != null && startTimes.isInUse();
  }

  /// Must be called before the clock is read.
  public void beforeClockReading() {
    startTimes.awaitStatementTimestamp();
    EngineTransaction current = transaction;
    if (current == null) {
      return;
    }
    if (clockSnapshot == 0) {
      clockSnapshot = takeSnapshot(current);
    }
    startTimes.beforeClockReading();
    current.storage().commitAfterPresent();
  }

  /// Returns whether the running statement's draws from a sequence are *explicit*. They are not if
  /// it inserts them unchanged into the owning column, and no trigger reads rows in between.
  public boolean isExplicit(SequenceDescriptor sequence) {
    EngineTransaction current = transaction;
    if (current == null
        || !current.statementStack().inserts(sequence.ownerTable())
        || !(current.snapshot().find(sequence.ownerTable()) instanceof TableDescriptor owner)) {
      return true;
    }
    CatalogSnapshot catalog = current.snapshot();
    return !DrawnColumns.storesUnchanged(owner.columnById(sequence.ownerColumn()))
        || Lists.any(
            owner.partitioned() ? catalog.partitions().withTriggers(owner) : List.of(owner),
            table -> Lists.any(table.triggers(), each -> readsBeforeInsert(catalog, each)));
  }

  private static boolean readsBeforeInsert(CatalogSnapshot catalog, TriggerDescriptor trigger) {
    return trigger.before()
        && trigger.eachRow()
        && trigger.events().contains(TriggerDescriptor.Event.INSERT)
        && catalog.routines().of(trigger.function()).reach() != Reach.NONE;
  }

  /// Must be called before values are drawn.
  ///
  /// @param explicit see {@link #isExplicit}
  public void beforeDraw(SequenceDescriptor sequence, boolean explicit) {
    if (transaction != null && explicit && isOrdered(sequence)) {
      var _ = takeSnapshot(transaction);
    }
  }

  /// Returns whether this attempt may take a value that an earlier one has drawn.
  public boolean mayReuse(SequenceDescriptor sequence, long value) {
    DrawnValues drawn = find(sequence);
    return drawn == null || drawn.mayReuse(value);
  }

  /// Records values that were drawn or taken again.
  public void onDraw(SequenceDescriptor sequence, long[] values, boolean explicit) {
    EngineTransaction current = transaction;
    if (current == null || !isOrdered(sequence)) {
      return;
    }
    DrawnValues drawn = find(sequence);
    if (drawn == null) {
      drawn = new DrawnValues(sequence, positions);
      sequences.add(drawn);
      indexes.clear();
    }
    // Transaction ids are recognized by their columns, however they were drawn.
    boolean anywhere = explicit && !sequence.equals(SequenceDescriptor.TRANSACTION_IDS);
    drawn.onTaken(values, anywhere, current.storage().readTimestamp());
    if (explicit) {
      // Others know the age of such a value only from the version of its row.
      current.storage().commitAfterPresent();
    }
  }

  /// Forgets a sequence whose values no longer follow those that the transaction has drawn.
  public void onSetValue(SequenceDescriptor sequence) {
    if (sequences.removeIf(drawn -> drawn.sequence().equals(sequence))) {
      indexes.clear();
    }
  }

  /// The values of a sequence that routers cache have no order to keep.
  private static boolean isOrdered(SequenceDescriptor sequence) {
    return sequence.cache() == 1;
  }

  private @Nullable DrawnValues find(SequenceDescriptor sequence) {
    for (DrawnValues drawn : sequences) {
      if (drawn.sequence().equals(sequence)) {
        return drawn;
      }
    }
    return null;
  }

  /// Returns the snapshot, which it takes now if rows may be read later; otherwise it may be 0.
  private long takeSnapshot(EngineTransaction current) {
    boolean taken = current.storage().readTimestamp() != 0;
    // Without a catalog lease there is a snapshot already, which the next statement would replace.
    if ((!taken || current.isRestartable()) && current.statementStack().mayWriteWhatItReads()) {
      current.markUsed();
      if (!taken) {
        var _ = CatalogStore.peekVersion(current.storage());
      }
    }
    return current.storage().readTimestamp();
  }

  @Override
  public void onRead(List<Entry> entries) {
    EngineTransaction current = transaction;
    if (current == null) {
      return;
    }
    checkStartTimes(current, entries);
    if (clockSnapshot == 0 && sequences.isEmpty()) {
      return;
    }
    sequences.forEach(DrawnValues::onRead);
    for (Entry entry : entries) {
      DrawnColumns index = indexOf(current, entry.key());
      if (index != null) {
        check(current, index, entry);
      }
    }
  }

  private void checkStartTimes(EngineTransaction current, List<Entry> entries) {
    if (current.isRestartable()) {
      return;
    }
    long snapshot = current.storage().readTimestamp();
    startTimes.onSnapshot(snapshot, current.schemaBound().hasLocked());
    for (Entry entry : entries) {
      boolean newer =
          entry.version() <= snapshot
              && startTimes.isNewer(entry.version())
              && (startTimes.isInUse() || !startTimes.isOutdated());
      DrawnColumns index = newer ? indexOf(current, entry.key()) : null;
      if (index != null && !current.storage().hasWritten(entry.key())) {
        onNewerRow(current, index, entry);
      }
    }
  }

  /// Only a row that may hold a time is worth the failure of a transaction that could not run again
  /// unnoticed. One with explicit locks may be unable to keep them.
  private void onNewerRow(EngineTransaction current, DrawnColumns index, Entry entry) {
    if (!startTimes.isInUse()) {
      startTimes.onNewerRow();
    } else if ((startTimes.isReplaceable() && !current.explicitLocks().any())
        || StoredTimes.mayBeIn(index, entry.key(), entry.value())) {
      startTimes.onNewerRow();
      throw conflict(entry.key(), CLOCK_IS_OLDER);
    } else {
      startTimes.forbidReuse();
    }
  }

  /// The rows that shards evaluate may be as new as the snapshot. That is reason enough to change a
  /// start time that no client knows; otherwise it takes a row that is newer.
  private void checkStartTimes(EngineTransaction current, KeyRange range) {
    long snapshot = current.storage().readTimestamp();
    startTimes.onSnapshot(snapshot, current.schemaBound().hasLocked());
    if (!startTimes.mayBeNewer(snapshot) || indexOf(current, range.start()) == null) {
      return;
    }
    if (!startTimes.isInUse() && !startTimes.mayBeKnown()) {
      startTimes.onNewerRow();
      return;
    }
    KeyRange rest = range;
    ScanPage page;
    do {
      page = current.storage().scan(new ScanRequest(rest, PAGE_ROWS, false, null, 0));
      rest = page.keys().isEmpty() ? rest : rest.behind(page.keys().getLast(), false);
    } while (page.more() && !startTimes.isOutdated());
  }

  private void check(EngineTransaction current, DrawnColumns index, Entry entry) {
    byte[] key = entry.key();
    long snapshot = current.storage().readTimestamp();
    // A lock for a foreign key returns versions above the snapshot, but reads only their keys.
    long visible = entry.version() <= snapshot ? entry.version() : 0;
    if (clockSnapshot != 0 && visible > clockSnapshot && !current.storage().hasWritten(key)) {
      throw conflict(key, CLOCK_IS_OLDER);
    }
    for (DrawnValues drawn : sequences) {
      boolean stale =
          index.holdsNewerValue(drawn, key, entry.value())
              || (index.needsVersions(drawn) && isOvertaken(drawn, visible, snapshot));
      if (stale && !current.storage().hasWritten(key)) {
        onStale(drawn, key);
      }
    }
  }

  /// Returns whether a version is newer than the draw, and may contain a value that is newer too.
  private static boolean isOvertaken(DrawnValues drawn, long version, long snapshot) {
    if (version <= drawn.snapshot(snapshot)) {
      return false;
    }
    if (drawn.isOvertaken()) {
      return true;
    }
    drawn.renew(snapshot);
    return false;
  }

  @Override
  public boolean allowsScanAtShards(KeyRange range) {
    EngineTransaction current = clockSnapshot == 0 && sequences.isEmpty() ? null : transaction;
    DrawnColumns index = current == null ? null : indexOf(current, range.start());
    sequences.forEach(DrawnValues::onRead);
    return current == null
        || index == null
        || (!hasPassedClock(current)
            && sequences.stream().noneMatch(drawn -> mayHide(current, index, drawn)));
  }

  @Override
  public void onScanAtShards(KeyRange range) {
    EngineTransaction current = transaction;
    if (current == null) {
      return;
    }
    checkStartTimes(current, range);
    DrawnColumns index = indexOf(current, range.start());
    if (index == null) {
      return;
    }
    if (hasPassedClock(current)) {
      throw conflict(range.start(), CLOCK_IS_OLDER);
    }
    for (DrawnValues drawn : sequences) {
      drawn.onRead();
      if (mayHide(current, index, drawn)) {
        onStale(drawn, range.start());
      }
    }
  }

  private boolean hasPassedClock(EngineTransaction current) {
    return clockSnapshot != 0 && current.storage().readTimestamp() > clockSnapshot;
  }

  /// Returns whether entries that this check does not see could contain newer values.
  private static boolean mayHide(EngineTransaction current, DrawnColumns index, DrawnValues drawn) {
    long snapshot = current.storage().readTimestamp();
    boolean moved = snapshot == 0 || snapshot > drawn.snapshot(snapshot);
    return (index.drawsFrom(drawn) || (drawn.isExplicit() && moved)) && drawn.isOvertaken();
  }

  private static void onStale(DrawnValues drawn, byte[] key) {
    drawn.discard();
    if (drawn.isInUse()) {
      throw conflict(
          key,
          "this one drew from sequence \"%s\" before that write"
              .formatted(drawn.sequence().name()));
    }
  }

  private @Nullable DrawnColumns indexOf(EngineTransaction current, byte[] key) {
    return indexes
        .computeIfAbsent(
            DrawnColumns.prefixOf(key),
            _ -> Optional.ofNullable(DrawnColumns.of(current, key, sequences)))
        .orElse(null);
  }

  private static HalcyonException conflict(byte[] key, String reason) {
    byte[] userKey = Arrays.copyOfRange(key, 1, key.length);
    return new HalcyonException(
        new Failure.MustRestart(
            new TxnConflict(TxnConflict.Cause.WRITE_CHANGED, "", userKey, 0, reason)));
  }
}
