package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.RowLocker;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.statistics.TableProfile;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.DoublePredicate;
import org.jspecify.annotations.Nullable;

/// Keeps a statement from seeing the writes of the functions that it calls (Halloween protection).
/// A transaction reads its own writes, so before a function writes to a table, the statement's open
/// scans of that table are materialized. A scan that starts later is rejected. Owned by the
/// session's thread.
public final class HalloweenProtection {
  private final MemoryBudget memory;
  private final List<Scan> open = new ArrayList<>(0);
  private final Set<Long> written = new HashSet<>();

  /// @param memory the statement's memory budget
  public HalloweenProtection(MemoryBudget memory) {
    this.memory = memory;
  }

  /// Materializes the open scans of a table that a function is about to write.
  ///
  /// @param runInStatement runs work in the statement's own context; that work may call functions
  ///   too
  public void beforeWrite(int table, Consumer<Runnable> runInStatement) {
    if (written.add((long) table)) {
      List.copyOf(open).stream()
          .filter(scan -> scan.access.relation().id() == table)
          .forEach(scan -> runInStatement.accept(scan::materialize));
    }
  }

  /// Wraps `tables` so that the statement's scans are tracked.
  public Tables track(Tables tables) {
    return new Tables() {
      @Override
      public TableProfile profile(RelationDescriptor relation) {
        return tables.profile(relation);
      }

      @Override
      public IndexedTable indexes(RelationDescriptor relation) {
        return tables.indexes(relation);
      }

      @Override
      public PartitionScheme partitions(TableDescriptor table) {
        return tables.partitions(table);
      }

      @Override
      public boolean readsFreely() {
        return tables.readsFreely();
      }

      @Override
      public BatchSource open(TableAccess access, AccessPath path, EvaluationContext context) {
        return new Scan(access, tables.open(access, path, context));
      }

      @Override
      public BatchSource openWhile(
          TableAccess access,
          AccessPath path,
          DoublePredicate shouldContinue,
          EvaluationContext context) {
        return new Scan(access, tables.openWhile(access, path, shouldContinue, context));
      }

      @Override
      public BatchSource openGrouped(
          TableAccess access, AccessPath path, GroupStates groups, EvaluationContext context) {
        return new Scan(access, tables.openGrouped(access, path, groups, context));
      }

      @Override
      public BatchSource openRanked(
          TableAccess access, AccessPath path, TopN topN, EvaluationContext context) {
        return new Scan(access, tables.openRanked(access, path, topN, context));
      }

      @Override
      public boolean takes(TableAccess.RowLock lock) {
        return tables.takes(lock);
      }

      @Override
      public boolean locksOnRead(TableAccess access) {
        return tables.locksOnRead(access);
      }

      @Override
      public RowLocker locker(TableAccess access, EvaluationContext context) {
        return tables.locker(access, context);
      }
    };
  }

  private final class Scan implements BatchSource {
    private final TableAccess access;
    private final BatchSource rows;
    private final Deque<Batch> buffered = new ArrayDeque<>(0);
    private boolean reading;
    private boolean ended;
    // Whether further reads would show a function's writes.
    private boolean stale;

    Scan(TableAccess access, BatchSource rows) {
      this.access = access;
      this.rows = rows;
      this.stale = written.contains(access.relation().id());
      open.add(this);
    }

    /// Buffers the remaining rows, except in two cases: the scan's own predicate called the
    /// function, or the scan locks rows under a limit. The latter would lock too many rows, and is
    /// unlikely to be read further.
    void materialize() {
      boolean locksUnderLimit = access.lock() != null && access.rowsMax() < Long.MAX_VALUE;
      if (!reading && !locksUnderLimit) {
        for (Batch batch = read(); batch != null; batch = read()) {
          memory.reserve(batch);
          buffered.add(batch);
        }
      }
      stale = !ended;
    }

    private @Nullable Batch read() {
      if (ended) {
        return null;
      }
      requireNotStale();
      reading = true;
      try {
        Batch batch = rows.next();
        requireNotStale();
        ended = batch == null;
        return batch;
      } finally {
        reading = false;
      }
    }

    private void requireNotStale() {
      if (stale) {
        throw SqlError.unsupported(
                "a statement that continues to read \"%s\" after a function has changed it"
                    .formatted(access.relation().name()))
            .withHint("Read it first: WITH rows AS MATERIALIZED (…), or FOR … IN query LOOP.");
      }
    }

    @Override
    public @Nullable Batch next() {
      return buffered.isEmpty() ? read() : buffered.remove();
    }

    @Override
    public void close() {
      ended = true;
      buffered.clear();
      open.remove(this);
      rows.close();
    }
  }
}
