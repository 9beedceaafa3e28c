package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Function.Volatility;
import io.halcyon.sql.statement.StackDepth;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A statement that is running on the {@link StatementStack}, or whose rows are still open. Owned
/// by the session's thread.
public final class StatementFrame {
  final Thread thread = StackDepth.sessionThread();
  final boolean usesTables;
  final boolean implicitQuery;
  final BooleanSupplier mayWriteWhatItReads;
  private final Reach allowed;
  private final SessionContext context;
  IntPredicate targets = _ -> false;
  IntPredicate unreadable = _ -> false;
  IntPredicate unwritable = _ -> false;
  boolean callsStableReaders;
  boolean isUpdate;
  boolean rowsDone;
  @Nullable Routine called;

  /// The command as of which it reads; 0 unless it is open.
  long command;

  /// The command with which it began. Its foreign key actions read as of later ones.
  long firstCommand;

  /// Its snapshot, saved while the function that it called uses newer ones.
  @Nullable Long snapshotOfCaller;

  /// Its snapshot, once later statements have replaced that.
  @Nullable KeptSnapshot kept;

  // Set while the statement does part of its work as another role.
  private @Nullable SessionContext otherRole;

  /// @param hasOwnCatalog whether the transaction's catalog is known to be that of the snapshot
  public record KeptSnapshot(long timestamp, boolean hasOwnCatalog) {}

  /// Creates the frame of a statement that uses tables, and whose functions may write.
  public StatementFrame(SessionContext context) {
    this(true, Reach.WRITES, context, false, () -> true);
  }

  /// @param allowed the table access allowed to the functions that the statement calls
  /// @param context the context as the SQL session supplied it
  /// @param implicitQuery see {@link StatementStack#isImplicitQuery}
  /// @param mayWriteWhatItReads see {@link StatementStack#mayWriteWhatItReads}
  public StatementFrame(
      boolean usesTables,
      Reach allowed,
      SessionContext context,
      boolean implicitQuery,
      BooleanSupplier mayWriteWhatItReads) {
    this.implicitQuery = implicitQuery;
    this.mayWriteWhatItReads = mayWriteWhatItReads;
    this.usesTables = usesTables;
    this.allowed = allowed;
    this.context = context;
  }

  /// Declares which tables the statement modifies directly.
  public void targets(IntPredicate tables) {
    targets = tables;
  }

  /// Declares that the statement calls functions that read tables in its snapshot.
  public void callsStableReaders() {
    callsStableReaders = true;
  }

  public void setUpdate(boolean update) {
    isUpdate = update;
  }

  /// Returns the command as of which the statement sees its transaction's writes.
  public long command() {
    return command;
  }

  public Reach allowed() {
    return allowed;
  }

  public SessionContext context() {
    return context;
  }

  /// Returns whether it is in a call of a function whose statements read as it does itself.
  boolean sharesViewWithCallee() {
    return called != null && called.descriptor().volatility() != Volatility.VOLATILE;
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
}
