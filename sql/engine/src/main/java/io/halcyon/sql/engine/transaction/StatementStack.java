package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.statement.StackDepth;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The stack of a transaction's running statements. Each statement runs inside a function that the
/// statement below it has called. Also decides what the innermost statement may do without
/// disturbing the outer ones (docs/adr/0072). Owned by the session's thread.
public final class StatementStack {

  private final Deque<StatementFrame> running = new ArrayDeque<>();
  private final LongUnaryOperator snapshots;

  /// @param snapshots as {@link io.halcyon.sql.storage.SnapshotControl#swapSnapshot}
  StatementStack(LongUnaryOperator snapshots) {
    this.snapshots = snapshots;
  }

  /// One running statement.
  public static final class StatementFrame {
    private final Thread thread = StackDepth.sessionThread();
    private final boolean usesTables;
    private final Reach allowed;
    private final SessionContext context;
    private final HalloweenProtection halloweenProtection;
    private final boolean implicitQuery;
    private final BooleanSupplier mayWriteWhatItReads;
    private IntPredicate targets = _ -> false;
    private Set<Integer> deferredTables = Set.of();
    private Set<Integer> heldTables = Set.of();
    private IntPredicate unreadable = _ -> false;
    private IntPredicate unwritable = _ -> false;
    // The storage ids that have been written since the statement began; null unless it calls a
    // non-volatile function that reads tables.
    private @Nullable Set<Integer> written;
    private boolean isUpdate;
    private boolean rowsDone;
    private @Nullable Routine called;
    // The statement's own snapshot, saved while the function that it called uses newer ones.
    private @Nullable Long snapshot;
    // Set while the statement does part of its work as another role.
    private @Nullable SessionContext otherRole;

    /// @param allowed the table access allowed to the functions that the statement calls
    /// @param context the context as the SQL session supplied it
    public StatementFrame(
        boolean usesTables,
        Reach allowed,
        SessionContext context,
        HalloweenProtection halloweenProtection) {
      this(usesTables, allowed, context, halloweenProtection, false, () -> true);
    }

    /// @param implicitQuery see {@link StatementStack#isImplicitQuery}
    /// @param mayWriteWhatItReads see {@link StatementStack#mayWriteWhatItReads}
    public StatementFrame(
        boolean usesTables,
        Reach allowed,
        SessionContext context,
        HalloweenProtection halloweenProtection,
        boolean implicitQuery,
        BooleanSupplier mayWriteWhatItReads) {
      this.implicitQuery = implicitQuery;
      this.mayWriteWhatItReads = mayWriteWhatItReads;
      this.usesTables = usesTables;
      this.allowed = allowed;
      this.context = context;
      this.halloweenProtection = halloweenProtection;
    }

    /// Declares which tables the statement modifies directly.
    public void targets(IntPredicate tables) {
      targets = tables;
    }

    /// Declares the tables for which the statement has computed rows that it cannot write yet.
    public void holdsRowsFor(Set<Integer> tables) {
      heldTables = tables;
    }

    /// Declares that the statement calls functions that must see the tables as of its start.
    public void callsStableReaders() {
      written = new HashSet<>();
    }

    public void setUpdate(boolean update) {
      isUpdate = update;
    }

    public Reach allowed() {
      return allowed;
    }

    public SessionContext context() {
      return context;
    }

    /// Returns the context in which the statement currently calls functions.
    public SessionContext callContext() {
      return otherRole == null ? context : otherRole;
    }

    /// Runs `work` with the statement calling functions in another context.
    public <R> R withCallContext(SessionContext other, Supplier<R> work) {
      SessionContext before = otherRole;
      otherRole = other;
      try {
        return work.get();
      } finally {
        otherRole = before;
      }
    }

    public HalloweenProtection halloweenProtection() {
      return halloweenProtection;
    }
  }

  /// Runs `work` with a statement on top of the stack.
  public <R extends @Nullable Object> R run(StatementFrame statement, Supplier<R> work) {
    running.push(statement);
    try {
      return work.get();
    } finally {
      running.pop();
    }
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
                    && (!isVolatile(each.called)
                        || ((each.usesTables || each.written != null) && !each.rowsDone)));
  }

  /// Gives the innermost function a new snapshot if all running functions are volatile, because it
  /// must see the writes that it waited for. The calling statement's snapshot is restored when the
  /// function returns.
  void newFunctionSnapshot() {
    if (!Lists.any(
        running,
        each ->
            each.called != null
                && (!isVolatile(each.called) || each.called.reach() == Reach.NONE))) {
      StatementFrame frame =
          running.stream().filter(each -> each.called != null).findFirst().orElseThrow();
      long left = snapshots.applyAsLong(0);
      frame.snapshot = Objects.requireNonNullElse(frame.snapshot, left);
    }
  }

  /// Runs part of an outer statement's work, in its own snapshot, while a function that it called
  /// is running.
  public void resume(StatementFrame statement, Runnable work) {
    Long own = statement.snapshot;
    long others = own == null ? 0 : snapshots.applyAsLong(own);
    statement.snapshot = null;
    running.push(statement);
    SessionContext otherRole = statement.otherRole;
    statement.otherRole = null;
    try {
      work.run();
    } finally {
      running.pop();
      statement.otherRole = otherRole;
      statement.snapshot = own;
    }
    if (own != null) {
      statement.snapshot = snapshots.applyAsLong(others);
    }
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

  private static boolean isVolatile(Routine routine) {
    return routine.descriptor().volatility() == Function.Volatility.VOLATILE;
  }

  /// Records that the innermost statement has read and written all its rows.
  public void markRowsDone() {
    running.element().rowsDone = true;
  }

  /// Records that the innermost statement defers its writes to these tables, so no reader sees
  /// them.
  public void deferWritesTo(Set<Integer> tables) {
    running.element().deferredTables = tables;
  }

  /// Rejects a statement that would miss deferred writes which it would see in PostgreSQL.
  ///
  /// @param scansAny whether the statement scans any of the tables with these ids
  public void requireNoDeferredWrites(Predicate<Set<Integer>> scansAny) {
    for (StatementFrame each : running) {
      Routine called = each.called;
      if (called == null || !isVolatile(called)) {
        continue;
      }
      if (!each.deferredTables.isEmpty() && scansAny.test(each.deferredTables)) {
        throw missesWrites(called, "a MERGE or multi-part statement modifies it");
      }
      if (!each.heldTables.isEmpty() && scansAny.test(each.heldTables)) {
        throw missesWrites(called, "an INSERT reads its own target or calls a stable function");
      }
    }
  }

  /// Records that a running statement has written to a table's storage.
  void onWrite(int storage) {
    for (StatementFrame each : running) {
      if (each.written != null) {
        each.written.add(storage);
      }
    }
  }

  /// Rejects a non-volatile function's read of what has been written since its caller began. The
  /// transaction keeps no earlier versions of its own writes.
  ///
  /// @param meetsWrites whether the read has a key that the transaction has written, in one of the
  ///   storages with these ids
  void requireNoLaterWrites(Predicate<Set<Integer>> meetsWrites) {
    for (StatementFrame each : running) {
      Routine called = each.called;
      if (called != null && (isVolatile(called) || called.isForTriggers())) {
        return;
      }
      if (called != null
          && each.written != null
          && !each.written.isEmpty()
          && meetsWrites.test(each.written)) {
        throw SqlError.unsupported(
                "a non-volatile function (%s) that reads rows which its caller has just written"
                    .formatted(called.descriptor().name()))
            .withHint(
                "If it may see these changes, declare it VOLATILE. Otherwise call it in an earlier statement.");
      }
    }
  }

  private static SqlError missesWrites(Routine function, String when) {
    return SqlError.unsupported(
            "a volatile function (%s) that reads a table while %s"
                .formatted(function.descriptor().name(), when))
        .withHint("If it need not see these changes, declare it STABLE.");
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

  /// Checks that all running functions may write.
  public void requireWritesAllowed() {
    if (Lists.any(running, each -> each.called != null && each.called.reach() != Reach.WRITES)) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a DML or DDL statement is not allowed in a non-volatile function");
    }
  }

  /// Runs work that reads no rows itself but may fire triggers.
  public void runFiringTriggers(SessionContext context, Runnable work) {
    StatementFrame frame =
        new StatementFrame(
            true, Reach.WRITES, context, new HalloweenProtection(MemoryBudget.alone(0)));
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
  public <R extends @Nullable Object> R call(
      Routine routine, java.util.function.Function<StatementFrame, R> body) {
    StatementFrame frame = running.peek();
    if (frame == null || !frame.thread.equals(StackDepth.sessionThread())) {
      throw SqlError.unsupported(
          "a call of function \"%s\" here".formatted(routine.descriptor().name()));
    }
    if (routine.reach().exceeds(frame.allowed)) {
      throw SqlError.unsupported(
          "a call of function \"%s\", which may %s tables, in this statement"
              .formatted(
                  routine.descriptor().name(), routine.reach() == Reach.READS ? "read" : "change"));
    }

    Routine before = frame.called;
    frame.called = routine;
    try {
      R result = body.apply(frame);
      if (frame.snapshot != null) {
        var _ = snapshots.applyAsLong(frame.snapshot);
        frame.snapshot = null;
      }
      return result;
    } finally {
      frame.called = before;
    }
  }
}
