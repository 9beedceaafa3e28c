package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statement.StackDepth;
import io.halcyon.sql.storage.Commands;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The stack of a transaction's running statements. Each statement runs inside a function that the
/// statement below it has called. Gives each its command, and decides what the innermost may do
/// (docs/adr/0072). Owned by the session's thread.
public final class StatementStack {
  private final Deque<StatementFrame> running = new ArrayDeque<>();
  private final Commands commands;
  private final StatementSnapshots snapshots;

  /// @param swap as {@link io.halcyon.sql.storage.SnapshotControl#swapSnapshot}
  StatementStack(Commands commands, LongUnaryOperator swap) {
    this.commands = commands;
    this.snapshots = new StatementSnapshots(running, swap);
  }

  public StatementSnapshots snapshots() {
    return snapshots;
  }

  /// Begins a statement. It sees the writes so far, or in a non-volatile function those that the
  /// function's caller sees, until it is {@linkplain #close closed}.
  public void open(StatementFrame statement) {
    StatementFrame caller = running.peek();
    statement.command =
        caller != null && caller.sharesViewWithCallee()
            ? caller.command
            : commands.next(running.size() + 1);
    statement.firstCommand = statement.command;
    commands.retain(statement.command);
  }

  /// Ends a statement, unless it has ended.
  public void close(StatementFrame statement) {
    if (statement.command != 0) {
      commands.release(statement.command);
      snapshots.remove(statement);
      statement.command = 0;
    }
  }

  /// Runs a whole statement.
  public <R extends @Nullable Object> R run(StatementFrame statement, Supplier<R> work) {
    open(statement);
    try {
      return resume(statement, work);
    } finally {
      close(statement);
    }
  }

  /// Runs `work` with an open statement on top of the stack.
  public <R extends @Nullable Object> R resume(StatementFrame statement, Supplier<R> work) {
    StatementFrame.KeptSnapshot kept = statement.kept;
    return kept == null
        ? onTop(statement, work)
        : snapshots.resume(kept, () -> onTop(statement, work));
  }

  private <R extends @Nullable Object> R onTop(StatementFrame statement, Supplier<R> work) {
    running.push(statement);
    try {
      return work.get();
    } finally {
      running.pop();
      if (!running.isEmpty()) {
        var _ = commands.next(running.size());
      }
    }
  }

  /// Runs part of the innermost statement as a command of its own, which sees the earlier parts.
  void runAsNewCommand(Runnable work) {
    StatementFrame frame = innermost();
    long own = frame.command;
    frame.command = commands.next(running.size());
    commands.retain(frame.command);
    try {
      work.run();
    } finally {
      commands.release(frame.command);
      frame.command = own;
    }
  }

  /// Returns whether the innermost statement is a cursor that reads at an earlier snapshot, at
  /// which the transaction's catalog was current.
  boolean readsBeforeCatalogChanges() {
    StatementFrame.KeptSnapshot kept = running.isEmpty() ? null : innermost().kept;
    return kept != null && kept.hasOwnCatalog();
  }

  /// Returns whether the innermost statement is a query of an implicit transaction, and calls no
  /// function that writes.
  boolean isImplicitQuery() {
    return !running.isEmpty() && running.getFirst().implicitQuery;
  }

  /// Returns whether what the transaction writes may depend on rows that it has yet to read. Only
  /// an autocommit statement can rule that out.
  boolean mayWriteWhatItReads() {
    return running.isEmpty() || running.getLast().mayWriteWhatItReads.getAsBoolean();
  }

  /// Returns whether a statement that started now would be inside a function.
  public boolean inFunction() {
    return !running.isEmpty() && Lists.any(running, each -> each.called != null);
  }

  /// Returns whether an outer statement needs its snapshot and catalog to stay fixed. That is so if
  /// it has read rows that it has yet to write, if it will read more, or if a non-volatile function
  /// must see its caller's snapshot.
  public boolean isSnapshotPinned() {
    return !running.isEmpty()
        && Lists.any(
            running,
            each ->
                each.called != null
                    && (each.sharesViewWithCallee()
                        || ((each.usesTables || each.callsStableReaders) && !each.rowsDone)));
  }

  public StatementFrame innermost() {
    return running.element();
  }

  /// Returns whether the innermost statement directly modifies a table.
  public boolean modifies(int table) {
    return !running.isEmpty() && innermost().targets.test(table);
  }

  /// Returns the id of the innermost running function; 0 if there is none.
  public int innermostFunction() {
    for (StatementFrame each : running) {
      if (each.called != null) {
        return each.called.descriptor().id();
      }
    }
    return 0;
  }

  /// As {@link #modifies}, for a statement other than an `UPDATE`.
  boolean inserts(int table) {
    return modifies(table) && !innermost().isUpdate;
  }

  public int triggerDepth() {
    return (int)
        running.stream().filter(each -> each.called != null && each.called.isForTriggers()).count();
  }

  /// Records that the innermost statement has read and written all its rows.
  public void markRowsDone() {
    running.element().rowsDone = true;
  }

  /// Records the tables that the innermost statement is altering, and that its functions therefore
  /// may not read, or not modify.
  public void alters(IntPredicate unreadable, IntPredicate unwritable) {
    if (!running.isEmpty()) {
      innermost().unreadable = unreadable;
      innermost().unwritable = unwritable;
    }
  }

  /// Rejects a statement that uses a table which an outer statement {@link #alters}.
  ///
  /// @param written the subset of the tables whose rows it may modify or lock
  public void requireUnaltered(
      List<Integer> tables, List<Integer> written, CatalogSnapshot catalog) {
    for (StatementFrame each : running) {
      for (int id : tables) {
        if ((each.unreadable.test(id) || (written.contains(id) && each.unwritable.test(id)))
            && catalog.find(id) instanceof TableDescriptor table) {
          throw SqlError.unsupported(
                  "a function that uses \"%s\" while its caller alters it".formatted(table.name()))
              .withHint("Alter the table first, and then compute the values with UPDATE.");
        }
      }
    }
  }

  /// Returns whether no statement is running.
  public boolean isEmpty() {
    return running.isEmpty();
  }

  /// Checks that a statement other than a query may run inside the running functions.
  public void requireChangeAllowed(boolean modifiesRows) {
    requireWritesAllowed();
    if (!modifiesRows && Lists.any(running, each -> each.called != null && each.usesTables)) {
      throw SqlError.unsupported(
              "this statement in a trigger, or in a function whose caller uses tables,")
          .withHint("Call the function in a separate statement: SELECT f().");
    }
  }

  /// Checks that the innermost function may write, and that the outer statements expect it.
  public void requireWritesAllowed() {
    if (!running.isEmpty() && innermost().sharesViewWithCallee()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a DML or DDL statement is not allowed in a non-volatile function");
    }
    for (StatementFrame each : running) {
      Routine called = each.called;
      if (called != null && (called.reach() != Reach.WRITES || each.allowed() != Reach.WRITES)) {
        throw unexpected(called, "change");
      }
    }
  }

  private static SqlError unexpected(Routine function, String access) {
    return SqlError.unsupported(
        "a call of function \"%s\", which may %s tables, in this statement"
            .formatted(function.descriptor().name(), access));
  }

  /// Runs work that reads no rows itself but may fire triggers.
  public void runFiringTriggers(SessionContext context, Runnable work) {
    StatementFrame frame = new StatementFrame(context);
    frame.rowsDone = true;
    var _ =
        run(
            frame,
            () -> {
              work.run();
              return true;
            });
  }

  /// Calls a function from the innermost statement.
  ///
  /// @param body runs the function, given the calling statement
  public <R extends @Nullable Object> R call(Routine routine, Function<StatementFrame, R> body) {
    StatementFrame frame = running.peek();
    if (frame == null || !frame.thread.equals(StackDepth.sessionThread())) {
      throw SqlError.unsupported(
          "a call of function \"%s\" here".formatted(routine.descriptor().name()));
    }
    if (routine.reach() != Reach.NONE && frame.allowed() == Reach.NONE) {
      throw unexpected(routine, routine.reach() == Reach.READS ? "read" : "change");
    }

    Routine before = frame.called;
    frame.called = routine;
    try {
      return snapshots.call(frame, () -> body.apply(frame));
    } finally {
      frame.called = before;
    }
  }
}
