package io.halcyon.sql.table.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.write.PendingInserts;
import io.halcyon.sql.table.write.Prefetches;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Enforces foreign keys in one transaction. It checks that parents exist and that deleted parents
/// are no longer referenced. {@link ReferentialActions} runs the actions.
///
/// Checks are collected while a statement runs. They run when the statement ends, or at commit if
/// the constraint is deferred. `RESTRICT` and the actions run after the statement's own writes and
/// before the checks.
///
/// A check locks its parent `FOR KEY SHARE`. Owned by the session's thread.
public final class ForeignKeys {

  private final TableModifier tableModifier;
  private final ReferencingRowFinder childFinder;
  private final ParentLookup parents;
  private final ForeignKeyErrors errors;
  private PendingChecks statementChecks;
  private final PendingChecks transactionChecks;
  // Whether the current statement validates existing rows against a new constraint.
  private boolean validating;

  /// A pending foreign key check.
  ///
  /// @param child the referencing table
  /// @param values the values of the foreign key's columns, in the key's order
  /// @param types the types of the values
  /// @param parentSide true if a parent key was removed, false if a child row was written
  record Check(
      TableDescriptor child,
      ForeignKeyDescriptor key,
      Object[] values,
      List<SqlType> types,
      boolean parentSide) {}

  ForeignKeys(TableModifier tableModifier, ReferencingRowFinder childFinder) {
    this.tableModifier = tableModifier;
    this.statementChecks = new PendingChecks(tableModifier);
    this.transactionChecks = new PendingChecks(tableModifier);
    this.childFinder = childFinder;
    this.parents = new ParentLookup(tableModifier);
    this.errors = new ForeignKeyErrors(tableModifier);
  }

  /// Schedules the checks for inserted or updated child rows.
  ///
  /// @param before the old rows; null for an insert
  void onChildrenWritten(TableDescriptor child, @Nullable Batch before, Batch rows) {
    onChildrenWritten(child, enforced(child), before, rows);
  }

  /// Returns the primary keys of the parents that a small insert will lock when the statement ends.
  List<byte[]> parentRows(TableDescriptor child, Batch rows) {
    List<byte[]> keys = new ArrayList<>();
    if (tableModifier.currentStatement().modifiedRows + rows.size() > Prefetches.ROWS_MAX) {
      return keys;
    }
    try {
      for (ForeignKeyDescriptor key : enforced(child)) {
        if (parents.isWorthPrefetching(key)
            && !tableModifier.deferredConstraints().isDeferred(key)) {
          checks(child, key, null, rows).stream()
              .map(parents::parentKey)
              .filter(Objects::nonNull)
              .forEach(keys::add);
        }
      }
    } catch (SqlError _) {
      // The check raises this error again later, so that a duplicate key error takes precedence.
    }
    return keys;
  }

  /// Schedules the checks of existing rows against a new constraint.
  void validate(TableDescriptor child, ForeignKeyDescriptor key, Batch rows) {
    validating = true;
    onChildrenWritten(child, List.of(key), null, rows);
  }

  private void onChildrenWritten(
      TableDescriptor child, List<ForeignKeyDescriptor> keys, @Nullable Batch before, Batch rows) {
    keys.forEach(key -> checks(child, key, before, rows).forEach(this::schedule));
  }

  /// Checks bulk-loaded rows of a statement that modifies nothing else. The checks might not fit in
  /// memory, so parents are looked up immediately, unless they are being loaded too.
  ///
  /// @return the number of checks that remain pending
  int onChildrenLoaded(TableDescriptor child, Batch rows) {
    int left = 0;
    for (ForeignKeyDescriptor key : enforced(child)) {
      List<Check> open = checks(child, key, null, rows);
      if (!tableModifier.catalog().partitions().isWithin(child, key.table())) {
        open = parents.withoutParent(open, true);
        if (!open.isEmpty() && !tableModifier.deferredConstraints().isDeferred(key)) {
          throw errors.missingParent(open.getFirst());
        }
      }
      open.forEach(this::schedule);
      left += open.size();
    }
    return left;
  }

  private List<ForeignKeyDescriptor> enforced(TableDescriptor child) {
    return child.foreignKeys().isEmpty() || tableModifier.isReplicaRole()
        ? List.of()
        : child.foreignKeys().stream().filter(key -> !key.childDisabled()).toList();
  }

  private List<Check> checks(
      TableDescriptor child, ForeignKeyDescriptor key, @Nullable Batch before, Batch rows) {
    List<Integer> ordinals = ordinals(child, key.columns());
    List<SqlType> types = types(child, ordinals);
    List<Check> checks = new ArrayList<>();
    for (int row = 0; row < rows.size(); row++) {
      Object[] values = values(rows, row, ordinals, child, key);
      if (values != null
          && (before == null || TableLayout.hasChanged(child, before, rows, row, ordinals))) {
        checks.add(new Check(child, key, values, types, false));
      }
    }
    return checks;
  }

  public static List<Integer> ordinals(TableDescriptor table, List<Integer> columns) {
    return columns.stream().map(table::ordinal).toList();
  }

  static List<SqlType> types(TableDescriptor table, List<Integer> ordinals) {
    return Lists.map(ordinals, ordinal -> table.columns().get(ordinal).sqlType());
  }

  /// Returns a row's foreign key values; null if it references no parent because of a NULL.
  private static Object @Nullable [] values(
      Batch rows,
      int row,
      List<Integer> ordinals,
      TableDescriptor child,
      ForeignKeyDescriptor key) {
    Object[] values = new Object[ordinals.size()];
    int nulls = 0;
    for (int i = 0; i < values.length; i++) {
      Object value = rows.columns().get(ordinals.get(i)).get(row);
      if (value == null) {
        nulls++;
      } else {
        values[i] = value;
      }
    }
    if (nulls > 0 && nulls < values.length && key.matchFull()) {
      throw new SqlError(
              SqlState.FOREIGN_KEY_VIOLATION,
              "insert or update on table \"%s\" violates foreign key constraint \"%s\""
                  .formatted(child.name(), key.name()))
          .withDetail("MATCH FULL does not allow mixing of null and nonnull key values.");
    }
    return nulls > 0 ? null : values;
  }

  /// Schedules a check for the time at which its constraint is due.
  void schedule(Check check) {
    (tableModifier.deferredConstraints().isDeferred(check.key())
            ? transactionChecks
            : statementChecks)
        .add(check);
  }

  /// Schedules a check for the end of the statement, even if its constraint is deferred.
  void checkAtStatementEnd(Check check) {
    statementChecks.add(check);
  }

  /// Schedules a check for the commit, even if its constraint is immediate.
  void checkAtCommit(Check check) {
    transactionChecks.add(check);
  }

  /// Runs the checks of the statement that has ended.
  ///
  /// @param later takes them if it can; null unless the statement has only inserted rows
  void endStatement(PendingInserts.@Nullable Checks later) {
    statementChecks.drain(due -> {
      if (later == null || !parents.tryRequireLater(due, errors::missingParent, later)) {
        runChecks(due, false);
      }
    });
    validating = false;
  }

  /// Runs the deferred checks that `SET CONSTRAINTS` has made immediate. They run again at commit,
  /// because a rollback to a savepoint may undo the rows that satisfied them.
  void runNewlyImmediateChecks() {
    transactionChecks.forEachChunk(checks ->
        runChecks(
            Lists.filter(
                checks, check -> !tableModifier.deferredConstraints().isDeferred(check.key())),
            true));
  }

  boolean hasDeferredChecks() {
    return !transactionChecks.isEmpty();
  }

  /// Runs all deferred checks.
  void beforeCommit() {
    SortedSet<Integer> scanned = new TreeSet<>();
    transactionChecks.forEachChunk(checks -> {
      runChecks(Lists.filter(checks, check -> !check.parentSide()), true);
      scanned.addAll(tablesScannedBy(checks));
    });
    // These locks come last, so that their holder waits for no row.
    childFinder.awaitOtherCommits(scanned);
    transactionChecks.drain(checks -> runChecks(Lists.filter(checks, Check::parentSide), true));
  }

  /// Returns the shared tables in which a `READ COMMITTED` commit searches for children without an
  /// index. At the other levels the snapshot is older than the commit, so waiting does not help.
  private List<Integer> tablesScannedBy(List<Check> checks) {
    if (tableModifier.isolation() != Isolation.READ_COMMITTED
        || !tableModifier.tables().locks().locksKeys()) {
      return List.of();
    }
    List<Check> removed =
        checks.stream()
            .filter(Check::parentSide)
            .map(this::current)
            .filter(Objects::nonNull)
            .filter(check -> !check.child().temporary())
            .toList();
    return ReferencingRowFinder.groupByScan(removed).stream()
        .filter(group -> !childFinder.usesIndex(group))
        .map(group -> group.getFirst().child().id())
        .toList();
  }

  /// Suspends the pending checks of the current statement. The returned action restores them.
  Runnable suspend() {
    PendingChecks outer = statementChecks;
    statementChecks = new PendingChecks(tableModifier);
    return () -> {
      statementChecks.clear();
      statementChecks = outer;
    };
  }

  /// Discards the pending checks of a failed statement.
  void discardStatement() {
    parents.beginStatement();
    validating = false;
    statementChecks.clear();
  }

  /// Runs checks against the current rows. The rows that caused a check may have been deleted, and
  /// the constraint may have been dropped.
  ///
  /// @param deferred whether the checks are among those of the commit
  private void runChecks(List<Check> scheduled, boolean deferred) {
    if (scheduled.isEmpty()) {
      return;
    }
    if (scheduled.stream().anyMatch(Check::parentSide)) {
      tableModifier.refreshSnapshot();
    }
    List<Check> due = scheduled.stream().map(this::current).filter(Objects::nonNull).toList();
    requireNoChildren(
        parents.withoutParent(due.stream().filter(each -> !each.parentSide()).toList(), validating),
        deferred);
    requireNoChildren(
        parents.withoutParent(due.stream().filter(Check::parentSide).toList(), false), deferred);
  }

  /// Returns a check with the current descriptors of its table and constraint; null if either was
  /// dropped.
  private @Nullable Check current(Check check) {
    if (!(tableModifier.catalog().find(check.child().id()) instanceof TableDescriptor child)) {
      return null;
    }
    for (ForeignKeyDescriptor key : child.foreignKeys()) {
      if (key.id() == check.key().id()) {
        return new Check(child, key, check.values(), check.types(), check.parentSide());
      }
    }
    return null;
  }

  /// @param deferred whether the checks are among those of the commit
  void requireNoChildren(List<Check> absent, boolean deferred) {
    for (List<Check> checks : ReferencingRowFinder.groupByScan(absent)) {
      boolean parentSide = checks.getFirst().parentSide();
      // A child without a parent is the transaction's own row, which no other can change.
      // A validated search would outlast the rollback to a savepoint.
      boolean validated =
          !tableModifier.repeatsChecksAtCommit()
              || (parentSide
                  && !deferred
                  && !tableModifier.deferredConstraints().hasSavepoints()
                  && childFinder.isIndexed(checks));
      if (!validated && parentSide && !deferred) {
        checks.forEach(transactionChecks::add);
      }
      if (childFinder.exists(checks, validated)) {
        Check first =
            checks.stream()
                .filter(each -> childFinder.exists(List.of(each), validated))
                .findFirst()
                .orElseThrow();
        throw first.parentSide() ? errors.stillReferenced(first) : errors.missingParent(first);
      }
    }
  }
}
