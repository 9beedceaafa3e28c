package io.halcyon.sql.table.write;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Deferrable;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.storage.Savepoints;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The deferred constraints of one transaction: the modes from `SET CONSTRAINTS`, and the pending
/// checks and trigger calls. A rollback to a savepoint restores both
/// (docs/internals/sql-execution.md#constraints). Foreign keys track their own pending checks.
/// Owned by the session's thread.
public final class DeferredConstraints implements AutoCloseable {
  /// The fixed memory overhead of one pending action.
  public static final int ACTION_BYTES = 192;

  private final Supplier<MemoryBudget> budgets;
  private final Savepoints<State> savepoints = new Savepoints<>();
  private State state = new State(null, Map.of(), null);
  private @Nullable MemoryBudget memory;

  /// A pending check or trigger call for a constraint of a table.
  ///
  /// @param bytes the size of the values that `work` retains
  public record PendingAction(Deferrable constraint, int table, long bytes, Runnable work) {}

  /// A node of a persistent list that savepoints share, newest first. It is not a record, because a
  /// record's `equals` would recurse.
  private static final class PendingNode {
    private final PendingAction action;
    private final @Nullable PendingNode earlier;

    PendingNode(PendingAction action, @Nullable PendingNode earlier) {
      this.action = action;
      this.earlier = earlier;
    }
  }

  /// @param modeOfAll the mode from `SET CONSTRAINTS ALL`; null if none was set
  /// @param modeById the modes that were set for single constraints after that, by constraint id
  private record State(
      @Nullable Boolean modeOfAll, Map<Integer, Boolean> modeById, @Nullable PendingNode last) {}

  /// @param budgets supplies the memory budget when it is first needed
  public DeferredConstraints(Supplier<MemoryBudget> budgets) {
    this.budgets = budgets;
  }

  /// Returns whether a constraint is currently deferred until commit.
  public boolean isDeferred(Deferrable constraint) {
    if (!constraint.deferrable()) {
      return false;
    }
    Boolean mode = state.modeById().getOrDefault(constraint.id(), state.modeOfAll());
    return mode == null ? constraint.initiallyDeferred() : mode;
  }

  /// @param constraints the constraint ids; null for all constraints
  public void setMode(@Nullable Collection<Integer> constraints, boolean deferred) {
    if (constraints == null) {
      state = new State(deferred, Map.of(), state.last());
      return;
    }
    Map<Integer, Boolean> single = new HashMap<>(state.modeById());
    constraints.forEach(id -> single.put(id, deferred));
    state = new State(state.modeOfAll(), Map.copyOf(single), state.last());
  }

  /// Runs an action now, or queues it if its constraint is deferred. A queued action's memory stays
  /// reserved until the transaction ends.
  ///
  /// @throws SqlError 53200 if the memory cannot be reserved
  public void runOrDefer(PendingAction action) {
    if (!isDeferred(action.constraint())) {
      action.work().run();
      return;
    }
    memory().checkNotCancelled();
    var _ = memory().reserve(ACTION_BYTES + action.bytes());
    enqueue(action);
  }

  /// Returns the transaction's memory budget for deferred work.
  MemoryBudget memory() {
    if (memory == null) {
      memory = budgets.get();
    }
    return memory;
  }

  private void enqueue(PendingAction action) {
    state = new State(state.modeOfAll(), state.modeById(), new PendingNode(action, state.last()));
  }

  /// Returns whether any action is pending.
  public boolean hasPending() {
    return state.last() != null;
  }

  /// Runs, in order, the pending actions that are no longer deferred, including those that are
  /// added while it runs.
  ///
  /// @param committing whether to run all actions, deferred or not
  public void runPending(boolean committing) {
    while (true) {
      Map<Boolean, List<PendingAction>> byDeferred =
          pending().stream()
              .collect(
                  Collectors.partitioningBy(
                      action -> !committing && isDeferred(action.constraint())));
      List<PendingAction> ready = Objects.requireNonNull(byDeferred.get(false));
      if (ready.isEmpty()) {
        return;
      }
      state = new State(state.modeOfAll(), state.modeById(), null);
      Objects.requireNonNull(byDeferred.get(true)).forEach(this::enqueue);
      ready.forEach(action -> action.work().run());
    }
  }

  private List<PendingAction> pending() {
    List<PendingAction> all = new ArrayList<>();
    for (PendingNode each = state.last(); each != null; each = each.earlier) {
      all.add(each.action);
    }
    return all.reversed();
  }

  /// Checks that DDL has not altered the storage, columns or indexes of a table that has pending
  /// actions.
  ///
  /// @param command the command name for the error message
  /// @throws SqlError 55006
  public void requireUnaffected(CatalogSnapshot before, CatalogSnapshot after, String command) {
    for (int id : pending().stream().map(PendingAction::table).distinct().toList()) {
      TableDescriptor oldTable = before.table(id);
      if (!(after.find(id) instanceof TableDescriptor newTable
          && newTable.storage() == oldTable.storage()
          && newTable.columns().equals(oldTable.columns())
          && newTable.indexes().equals(oldTable.indexes()))) {
        throw new SqlError(
                SqlState.OBJECT_IN_USE,
                "cannot %s \"%s\" because it has pending trigger events"
                    .formatted(command.replace("TRUNCATE TABLE", "TRUNCATE"), oldTable.name()))
            .withHint("Run SET CONSTRAINTS ALL IMMEDIATE first.");
      }
    }
  }

  public boolean hasSavepoints() {
    return savepoints.count() > 0;
  }

  public void savepoint(String name) {
    savepoints.add(name, state);
  }

  public void rollbackTo(String name) {
    state = savepoints.backTo(name);
  }

  public void release(String name) {
    savepoints.release(name);
  }

  @Override
  public void close() {
    if (memory != null) {
      memory.close();
    }
  }
}
