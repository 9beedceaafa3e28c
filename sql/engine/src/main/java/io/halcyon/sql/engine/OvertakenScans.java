package io.halcyon.sql.engine;

import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.RowLocker;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Ranking;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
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
final class OvertakenScans {
  private final MemoryBudget memory;
  private final List<Scan> open = new ArrayList<>(0);
  private final Set<Long> written = new HashSet<>();

  /// @param memory the statement's memory budget
  OvertakenScans(MemoryBudget memory) {
    this.memory = memory;
  }

  /// Materializes the open scans of a table that a function is about to write.
  ///
  /// @param asItself runs work in the statement's own context; that work may call functions too
  void beforeWrite(int table, Consumer<Runnable> asItself) {
    if (written.add((long) table)) {
      List.copyOf(open).stream()
          .filter(scan -> scan.access.relation().id() == table)
          .forEach(scan -> asItself.accept(scan::settle));
    }
  }

  /// Wraps `tables` so that the statement's scans are tracked.
  Tables watching(Tables tables) {
    return new Tables() {
      @Override
      public TableProfile profile(RelationDescriptor relation) {
        return tables.profile(relation);
      }

      @Override
      public List<AccessPath> paths(TableAccess access) {
        return tables.paths(access);
      }

      @Override
      public boolean readsFreely() {
        return tables.readsFreely();
      }

      @Override
      public @Nullable AccessPath nearestPath(TableAccess access, Ranking ranking) {
        return tables.nearestPath(access, ranking);
      }

      @Override
      public List<BoundExpression> bounding(TableAccess access, AccessPath path) {
        return tables.bounding(access, path);
      }

      @Override
      public BatchSource open(TableAccess access, AccessPath path, EvaluationContext context) {
        return new Scan(access, tables.open(access, path, context));
      }

      @Override
      public BatchSource openWhile(
          TableAccess access, AccessPath path, DoublePredicate goesOn, EvaluationContext context) {
        return new Scan(access, tables.openWhile(access, path, goesOn, context));
      }

      @Override
      public BatchSource openGrouped(
          TableAccess access, AccessPath path, GroupStates groups, EvaluationContext context) {
        return new Scan(access, tables.openGrouped(access, path, groups, context));
      }

      @Override
      public BatchSource openRanked(
          TableAccess access, AccessPath path, Ranking ranking, EvaluationContext context) {
        return new Scan(access, tables.openRanked(access, path, ranking, context));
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
    private final Deque<Batch> kept = new ArrayDeque<>(0);
    private boolean reading;
    private boolean ended;
    // Whether further reads would show a function's writes.
    private boolean spoilt;

    Scan(TableAccess access, BatchSource rows) {
      this.access = access;
      this.rows = rows;
      this.spoilt = written.contains(access.relation().id());
      open.add(this);
    }

    /// Buffers the remaining rows, except in two cases: the scan's own predicate called the
    /// function, or the scan locks rows under a limit. The latter would lock too many rows, and is
    /// unlikely to be read further.
    void settle() {
      boolean sparing = access.lock() != null && access.rowsMax() < Long.MAX_VALUE;
      if (!reading && !sparing) {
        for (Batch batch = read(); batch != null; batch = read()) {
          memory.reserve(batch);
          kept.add(batch);
        }
      }
      spoilt = !ended;
    }

    private @Nullable Batch read() {
      if (ended) {
        return null;
      }
      requireUnspoilt();
      reading = true;
      try {
        Batch batch = rows.next();
        requireUnspoilt();
        ended = batch == null;
        return batch;
      } finally {
        reading = false;
      }
    }

    private void requireUnspoilt() {
      if (spoilt) {
        throw SqlError.unsupported(
                "a statement that continues to read \"%s\" after a function has changed it"
                    .formatted(access.relation().name()))
            .withHint("Read it first: WITH rows AS MATERIALIZED (…), or FOR … IN query LOOP.");
      }
    }

    @Override
    public @Nullable Batch next() {
      return kept.isEmpty() ? read() : kept.remove();
    }

    @Override
    public void close() {
      ended = true;
      kept.clear();
      open.remove(this);
      rows.close();
    }
  }
}
