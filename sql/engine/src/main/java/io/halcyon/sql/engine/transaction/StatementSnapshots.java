package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.engine.transaction.StatementFrame.KeptSnapshot;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Under `READ COMMITTED`, gives a statement its snapshot back when it continues after other
/// statements: those of a volatile function that it has called, or those between the fetches of its
/// cursor. Owned by the session's thread.
public final class StatementSnapshots {
  private final Deque<StatementFrame> running;
  private final LongUnaryOperator swap;
  // The cursors whose snapshot is still the transaction's current one.
  private final List<OpenCursor> unsaved = new ArrayList<>(0);

  private record OpenCursor(StatementFrame frame, Supplier<KeptSnapshot> current) {}

  /// @param running the innermost first
  /// @param swap as {@link io.halcyon.sql.storage.SnapshotControl#swapSnapshot}
  StatementSnapshots(Deque<StatementFrame> running, LongUnaryOperator swap) {
    this.running = running;
    this.swap = swap;
  }

  /// Registers a statement whose rows are read later.
  ///
  /// @param current returns the transaction's snapshot, which it takes if necessary
  public void addCursor(StatementFrame frame, Supplier<KeptSnapshot> current) {
    unsaved.add(new OpenCursor(frame, current));
  }

  void remove(StatementFrame frame) {
    if (!unsaved.isEmpty()) {
      unsaved.removeIf(each -> each.frame.equals(frame));
    }
  }

  /// Saves the snapshot for the cursors that need it, because it is about to be replaced.
  public void saveForCursors() {
    for (int i = unsaved.size() - 1; i >= 0; i--) {
      OpenCursor cursor = unsaved.get(i);
      if (!running.contains(cursor.frame)) {
        cursor.frame.kept = cursor.current.get();
        unsaved.remove(i);
      }
    }
  }

  /// Gives the innermost function a new snapshot if it is volatile, because it must see the writes
  /// that it waited for.
  void renewForFunction() {
    StatementFrame caller =
        running.stream().filter(each -> each.called != null).findFirst().orElseThrow();
    if (!caller.sharesViewWithCallee()) {
      long left = replace(0);
      caller.snapshotOfCaller = Objects.requireNonNullElse(caller.snapshotOfCaller, left);
    }
  }

  /// Runs a function for a statement, which then continues in its own snapshot.
  <R extends @Nullable Object> R call(StatementFrame caller, Supplier<R> function) {
    return andThen(
        function,
        () -> {
          Long own = caller.snapshotOfCaller;
          caller.snapshotOfCaller = null;
          if (own != null) {
            var _ = replace(own);
          }
        });
  }

  /// Runs work of a cursor in its snapshot.
  <R extends @Nullable Object> R resume(KeptSnapshot own, Supplier<R> work) {
    long later = replace(own.timestamp());
    return andThen(work, () -> replace(later));
  }

  private long replace(long snapshot) {
    saveForCursors();
    return swap.applyAsLong(snapshot);
  }

  /// An exception block may catch the error, and continue in the restored snapshot.
  private static <R extends @Nullable Object> R andThen(Supplier<R> work, Runnable restore) {
    R result;
    try {
      result = work.get();
    } catch (SqlError error) {
      try {
        restore.run();
      } catch (HalcyonException ended) {
        error.addSuppressed(ended);
      }
      throw error;
    }
    restore.run();
    return result;
  }
}
