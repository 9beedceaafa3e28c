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

/// Which constraints wait for the commit in one transaction, and what is left to do for them: what
/// `SET CONSTRAINTS` has said and rows have come to, and savepoints take back
/// (docs/internals/sql-execution.md#constraints). Foreign keys remember their own checks. Owned by
/// the session's thread.
public final class Deferrals implements AutoCloseable {
  /// What it takes to remember anything.
  static final int DUE_BYTES = 192;

  private final Supplier<MemoryBudget> budgets;
  private final Savepoints<State> savepoints = new Savepoints<>();
  private State now = new State(null, Map.of(), null);
  private @Nullable MemoryBudget memory;

  /// What is to be done for a constraint of a table.
  ///
  /// @param bytes of the values that the work keeps
  record Due(Deferrable constraint, int table, long bytes, Runnable work) {}

  /// A list that savepoints share, the last first. Not a record: those compare by recursion.
  private static final class Waiting {
    private final Due due;
    private final @Nullable Waiting earlier;

    Waiting(Due due, @Nullable Waiting earlier) {
      this.due = due;
      this.earlier = earlier;
    }
  }

  /// @param all what was said of all constraints; null if nothing was
  /// @param single what was said of one after that, by its id
  private record State(
      @Nullable Boolean all, Map<Integer, Boolean> single, @Nullable Waiting last) {}

  /// @param budgets is asked once anything waits
  public Deferrals(Supplier<MemoryBudget> budgets) {
    this.budgets = budgets;
  }

  /// Returns whether a constraint waits for the commit.
  public boolean deferred(Deferrable constraint) {
    if (!constraint.deferrable()) {
      return false;
    }
    Boolean said = now.single().getOrDefault(constraint.id(), now.all());
    return said == null ? constraint.initiallyDeferred() : said;
  }

  /// @param constraints their ids; null for all
  void set(@Nullable Collection<Integer> constraints, boolean deferred) {
    if (constraints == null) {
      now = new State(deferred, Map.of(), now.last());
      return;
    }
    Map<Integer, Boolean> single = new HashMap<>(now.single());
    constraints.forEach(id -> single.put(id, deferred));
    now = new State(now.all(), Map.copyOf(single), now.last());
  }

  /// Does something now, or keeps it if its constraint waits. Its memory counts until the
  /// transaction ends.
  ///
  /// @throws SqlError 53200 if there is no room for it
  void runOrKeep(Due due) {
    if (!deferred(due.constraint())) {
      due.work().run();
      return;
    }
    memory().requireGoing();
    var _ = memory().reserve(DUE_BYTES + due.bytes());
    keep(due);
  }

  /// Returns the transaction's budget for work that waits.
  MemoryBudget memory() {
    if (memory == null) {
      memory = budgets.get();
    }
    return memory;
  }

  private void keep(Due due) {
    now = new State(now.all(), now.single(), new Waiting(due, now.last()));
  }

  /// Returns whether anything waits.
  public boolean any() {
    return now.last() != null;
  }

  /// Does in its order what waits no more, also if it comes to be meanwhile.
  ///
  /// @param committing whether that is all of it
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

  /// Requires that a change of the schema has left alone the rows that anything waits for.
  ///
  /// @param command for the error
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
