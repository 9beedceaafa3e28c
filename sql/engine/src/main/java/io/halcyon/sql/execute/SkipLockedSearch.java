package io.halcyon.sql.execute;

import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The searches of one statement for rows to lock with `SKIP LOCKED`. Any candidate may be skipped,
/// so they read a separate snapshot, which the commit does not validate. Otherwise all consumers of
/// a queue would conflict with each other. {@link LockingSource} reads their conditions on other
/// rows again, in the transaction.
///
/// An evaluation context tells the scans below a locking operator, including those of its
/// subqueries, that they belong to a search. Owned by the statement's thread.
public final class SkipLockedSearch {
  /// The planner numbers its runtime values from 0, and {@link ScanOperands} downwards from -1.
  private static final int SLOT = Integer.MIN_VALUE;

  private final MemoryBudget statement;
  private @Nullable StorageTransaction snapshot;

  /// @param whole whether scans that lock nothing belong to the search too
  public record Scope(SkipLockedSearch search, boolean whole) {}

  /// @param statement ends the snapshot when it is closed
  SkipLockedSearch(MemoryBudget statement) {
    this.statement = statement;
  }

  /// Returns null outside a search.
  public static @Nullable Scope scopeOf(EvaluationContext context) {
    return (Scope) context.runtimeValues().get(SLOT);
  }

  /// Returns whether all reads in a context belong to a search.
  public static boolean coversAll(EvaluationContext context) {
    Scope scope = scopeOf(context);
    return scope != null && scope.whole();
  }

  EvaluationContext enter(EvaluationContext context, boolean whole) {
    return context.with(SLOT, new Scope(this, whole));
  }

  static EvaluationContext leave(EvaluationContext context) {
    return scopeOf(context) == null ? context : context.with(SLOT, null);
  }

  /// Returns whether anything has been read in the separate snapshot.
  boolean hasSnapshot() {
    return snapshot != null;
  }

  /// Returns the snapshot, which `begin` supplies when it is first needed.
  public StorageTransaction snapshot(Supplier<StorageTransaction> begin) {
    if (snapshot == null) {
      snapshot = begin.get();
      statement.onClose(snapshot::rollback);
    }
    return snapshot;
  }
}
