package io.halcyon.sql.table;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Deferrable;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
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
public final class Deferrals implements AutoCloseable {
  /// The fixed memory overhead of one pending action.
  static final int DUE_BYTES = 192;

  private final Supplier<MemoryBudget> budgets;
  private final Savepoints<State> savepoints = new Savepoints<>();
  private State now = new State(null, Map.of(), null);
  private @Nullable MemoryBudget memory;

  /// A pending check or trigger call for a constraint of a table.
  ///
  /// @param bytes the size of the values that `work` retains
  record Due(Deferrable constraint, int table, long bytes, Runnable work) {}

  /// A node of a persistent list that savepoints share, newest first. It is not a record, because a
  /// record's `equals` would recurse.
  private static final class Waiting {
    private final Due due;
    private final @Nullable Waiting earlier;

    Waiting(Due due, @Nullable Waiting earlier) {
      this.due = due;
      this.earlier = earlier;
    }
  }

  /// @param all the mode from `SET CONSTRAINTS ALL`; null if none was set
  /// @param single the modes that were set for single constraints after that, by constraint id
  private record State(
      @Nullable Boolean all, Map<Integer, Boolean> single, @Nullable Waiting last) {}

  /// @param budgets supplies the memory budget when it is first needed
  public Deferrals(Supplier<MemoryBudget> budgets) {
    this.budgets = budgets;
  }

  /// Returns whether a constraint is currently deferred until commit.
  public boolean deferred(Deferrable constraint) {
    if (!constraint.deferrable()) {
      return false;
    }
    Boolean said = now.single().getOrDefault(constraint.id(), now.all());
    return said == null ? constraint.initiallyDeferred() : said;
  }

  /// @param constraints the constraint ids; null for all constraints
  void set(@Nullable Collection<Integer> constraints, boolean deferred) {
    if (constraints == null) {
      now = new State(deferred, Map.of(), now.last());
      return;
    }
    Map<Integer, Boolean> single = new HashMap<>(now.single());
    constraints.forEach(id -> single.put(id, deferred));
    now = new State(now.all(), Map.copyOf(single), now.last());
  }

  /// Runs an action now, or queues it if its constraint is deferred. A queued action's memory stays
  /// reserved until the transaction ends.
  ///
  /// @throws SqlError 53200 if the memory cannot be reserved
  void runOrKeep(Due due) {
    if (!deferred(due.constraint())) {
      due.work().run();
      return;
    }
    memory().requireGoing();
    var _ = memory().reserve(DUE_BYTES + due.bytes());
    keep(due);
  }

  /// Returns the transaction's memory budget for deferred work.
  MemoryBudget memory() {
    if (memory == null) {
      memory = budgets.get();
    }
    return memory;
  }

  private void keep(Due due) {
    now = new State(now.all(), now.single(), new Waiting(due, now.last()));
  }

  /// Returns whether any action is pending.
  public boolean any() {
    return now.last() != null;
  }

  /// Runs, in order, the pending actions that are no longer deferred, including those that are
  /// added while it runs.
  ///
  /// @param committing whether to run all actions, deferred or not
  void run(boolean committing) {
    while (true) {
      Map<Boolean, List<Due>> stays =
          waiting().stream()
              .collect(Collectors.partitioningBy(due -> !committing && deferred(due.constraint())));
      List<Due> ripe = Objects.requireNonNull(stays.get(false));
      if (ripe.isEmpty()) {
        return;
      }
      now = new State(now.all(), now.single(), null);
      Objects.requireNonNull(stays.get(true)).forEach(this::keep);
      ripe.forEach(due -> due.work().run());
    }
  }

  private List<Due> waiting() {
    List<Due> all = new ArrayList<>();
    for (Waiting each = now.last(); each != null; each = each.earlier) {
      all.add(each.due);
    }
    return all.reversed();
  }

  /// Checks that DDL has not altered the storage, columns or indexes of a table that has pending
  /// actions.
  ///
  /// @param command the command name for the error message
  /// @throws SqlError 55006
  public void requireUnaffected(CatalogSnapshot before, CatalogSnapshot after, String command) {
    for (int id : waiting().stream().map(Due::table).distinct().toList()) {
      TableDescriptor was = before.table(id);
      if (!(after.find(id) instanceof TableDescriptor is
          && is.storage() == was.storage()
          && is.columns().equals(was.columns())
          && is.indexes().equals(was.indexes()))) {
        throw new SqlError(
                SqlState.OBJECT_IN_USE,
                "cannot %s \"%s\" because it has pending trigger events"
                    .formatted(command.replace("TRUNCATE TABLE", "TRUNCATE"), was.name()))
            .withHint("Run SET CONSTRAINTS ALL IMMEDIATE first.");
      }
    }
  }

  public void savepoint(String name) {
    savepoints.add(name, now);
  }

  public void rollbackTo(String name) {
    now = savepoints.backTo(name);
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
