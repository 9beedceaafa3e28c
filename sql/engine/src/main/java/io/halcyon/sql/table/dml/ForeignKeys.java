package io.halcyon.sql.table.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint.ActionKind;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.write.Prefetches;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Enforces foreign keys in one transaction. It checks that parents exist and that deleted parents
/// are no longer referenced, and it runs referential actions.
///
/// Checks are collected while a statement runs. They run when the statement ends, or at commit if
/// the constraint is deferred. `RESTRICT` and the actions run after the statement's own writes and
/// before the checks.
///
/// A check locks its parent `FOR KEY SHARE`. At a cluster version without that lock mode, an
/// explicit transaction only reads an existing parent, and locks it at commit. If it took a shared
/// lock during the statement, two transactions that each insert a child and then update the parent
/// would deadlock. Owned by the session's thread.
public final class ForeignKeys {
  /// Beyond this many parents, a serializable statement reads them without locks and the commit
  /// validates them. Locks use the leader's memory.
  private static final int LOCKED_MAX = 10_000;

  /// The same limit at other isolation levels, where applications are less prepared for a failed
  /// validation.
  private static final int LOCKED_MAX_NON_SERIALIZABLE = 250_000;

  private final TableModifier tableModifier;
  private final ReferencingRowFinder childFinder;
  private final ForeignKeyErrors errors;
  private PendingChecks statementChecks;
  private final PendingChecks transactionChecks;
  // The parent keys that the current statement has locked.
  private final Set<Bytes> locked = new HashSet<>();
  // The pairs of constraint id and parent key that were read but are not locked yet.
  private final Set<List<Object>> notYetLocked = new HashSet<>();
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

  ForeignKeys(TableModifier tableModifier) {
    this.tableModifier = tableModifier;
    this.statementChecks = new PendingChecks(tableModifier);
    this.transactionChecks = new PendingChecks(tableModifier);
    this.childFinder = new ReferencingRowFinder(tableModifier);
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
        if (key.index() == IndexDescriptor.PRIMARY
            && !tableModifier.deferredConstraints().isDeferred(key)) {
          checks(child, key, null, rows).stream()
              .map(this::parentKey)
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
        open = withoutParent(open, true);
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

  private static List<SqlType> types(TableDescriptor table, List<Integer> ordinals) {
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

  private void schedule(Check check) {
    (tableModifier.deferredConstraints().isDeferred(check.key())
            ? transactionChecks
            : statementChecks)
        .add(check);
  }

  /// Runs the referential actions for deleted or updated parent rows.
  ///
  /// @param after the new rows; null for a delete
  void onParentsChanged(TableDescriptor parent, Batch before, @Nullable Batch after) {
    for (TableDescriptor child : tableModifier.catalog().referring(parent.id())) {
      for (ForeignKeyDescriptor key : child.foreignKeys()) {
        // The key of a partitioned table covers the rows of its partitions.
        if (key.table() == parent.id()
            && !key.parentDisabled()
            && child.inheritedFrom(key.id()) == 0) {
          onParentsChanged(parent, child, key, before, after);
        }
      }
    }
  }

  private void onParentsChanged(
      TableDescriptor parent,
      TableDescriptor child,
      ForeignKeyDescriptor key,
      Batch before,
      @Nullable Batch after) {
    List<Integer> ordinals = ordinals(parent, key.referenced());
    ActionKind action = after == null ? key.onDelete() : key.onUpdate();
    List<SqlType> types = types(parent, ordinals);
    Map<Integer, Check> byRow = new LinkedHashMap<>();
    for (int row = 0; row < before.size(); row++) {
      if (after != null && !TableLayout.hasChanged(parent, before, after, row, ordinals)) {
        continue;
      }
      Object[] values = new Object[ordinals.size()];
      boolean complete = true;
      for (int i = 0; i < values.length; i++) {
        Object value = before.columns().get(ordinals.get(i)).get(row);
        complete &= value != null;
        values[i] = value == null ? "" : value;
      }
      if (!complete) {
        continue;
      }
      byRow.put(row, new Check(child, key, values, types, true));
    }
    if (after != null && action == ActionKind.CASCADE) {
      cascadeUpdate(parent, key, before, after, byRow);
      return;
    }
    List<Check> removed = List.copyOf(byRow.values());
    // Only ON DELETE names columns.
    List<Integer> set =
        after == null && !key.setColumns().isEmpty() ? key.setColumns() : key.columns();
    switch (action) {
      case NO_ACTION -> removed.forEach(this::schedule);
      case RESTRICT -> requireNoChildren(removed, false);
      case CASCADE, SET_NULL, SET_DEFAULT ->
          ReferencingRowFinder.groupByScan(removed)
              .forEach(checks -> applyAction(checks, findChildren(checks), action, set, null));
    }
    if (action == ActionKind.SET_DEFAULT) {
      // The default may equal the parent key that was just removed.
      removed.forEach(statementChecks::add);
    }
  }

  /// Runs `ON UPDATE CASCADE`. Keys may shift or swap within one batch. If another parent has taken
  /// an old key, that key's children are found first, before the other parent's children are
  /// updated to it.
  ///
  /// @param byRow the old keys that have changed, by row
  private void cascadeUpdate(
      TableDescriptor parent,
      ForeignKeyDescriptor key,
      Batch before,
      Batch after,
      Map<Integer, Check> byRow) {
    Map<Integer, List<Supplier<Batch>>> early = new HashMap<>();
    if (byRow.size() > 1) {
      Set<Bytes> taken = new HashSet<>();
      tableModifier
          .keys(parent, key.index(), after)
          .forEach(newKey -> taken.add(new Bytes(Objects.requireNonNull(newKey))));
      List<byte @Nullable []> old = tableModifier.keys(parent, key.index(), before);

      long bytes = 0;
      for (Map.Entry<Integer, Check> each : byRow.entrySet()) {
        if (taken.contains(new Bytes(Objects.requireNonNull(old.get(each.getKey()))))) {
          List<Supplier<Batch>> found = findChildren(List.of(each.getValue()));
          long size = found.stream().mapToLong(rows -> SizeEstimator.of(rows.get())).sum();
          bytes += Math.min(size, tableModifier.transaction().spillBytes());
          tableModifier.context().expressionMemory().onRowsHeld(bytes);
          early.put(each.getKey(), found);
        }
      }
    }
    List<Integer> ordinals = ordinals(parent, key.referenced());
    byRow.forEach((row, check) ->
        applyAction(
            List.of(check),
            Objects.requireNonNullElseGet(early.remove(row), () -> findChildren(List.of(check))),
            ActionKind.CASCADE,
            key.columns(),
            ordinals.stream().map(o -> after.columns().get(o).get(row)).toArray()));
  }

  private List<Supplier<Batch>> findChildren(List<Check> checks) {
    boolean repeats = tableModifier.repeatsChecksAtCommit();
    if (repeats) {
      checks.forEach(transactionChecks::add);
    }
    return childFinder.find(checks, !repeats);
  }

  /// Applies a referential action to the children of removed parent keys.
  ///
  /// @param checks one group from {@link ReferencingRowFinder#groupByScan}
  /// @param chosen the ids of the columns to set
  /// @param replacement the parent's new values for `ON UPDATE CASCADE`; null otherwise
  private void applyAction(
      List<Check> checks,
      List<Supplier<Batch>> found,
      ActionKind action,
      List<Integer> chosen,
      @Nullable Object @Nullable [] replacement) {
    Check check = checks.getFirst();
    TableDescriptor child = check.child();
    boolean deletes = action == ActionKind.CASCADE && replacement == null;
    // The action needs the privileges of the child table's owner, who may have made the table
    // append-only.
    PrivilegeChecker.ofOwner(tableModifier.catalog(), child.id())
        .require(deletes ? Privilege.DELETE : Privilege.UPDATE, child.id());
    boolean triggered = !tableModifier.catalog().partitions().withTriggers(child).isEmpty();
    if (triggered) {
      // A trigger may skip the change of a row.
      checks.forEach(statementChecks::add);
    }
    Runnable change = () -> change(check, found, action, chosen, replacement);
    if (found.isEmpty() || (deletes && !triggered)) {
      // No expression is evaluated.
      change.run();
    } else {
      tableModifier.runAsOwnerOf(child, change);
    }
  }

  private void change(
      Check check,
      List<Supplier<Batch>> found,
      ActionKind action,
      List<Integer> chosen,
      @Nullable Object @Nullable [] replacement) {
    TableDescriptor child = check.child();
    boolean deletes = action == ActionKind.CASCADE && replacement == null;
    for (Supplier<Batch> retained : found) {
      Batch rows = retained.get();
      if (deletes) {
        tableModifier.triggers().fireBeforeStatement(child, Event.DELETE, Set.of());
        var _ = tableModifier.triggers().delete(child, rows);
        continue;
      }
      Map<Integer, @Nullable Object> set = new LinkedHashMap<>();
      List<Integer> columns = check.key().columns();
      for (int i = 0; i < columns.size(); i++) {
        int ordinal = child.ordinal(columns.get(i));
        if (action == ActionKind.CASCADE && replacement != null) {
          set.put(
              ordinal,
              ForeignKeyTypes.convertForAssignment(
                  child.columns().get(ordinal), replacement[i], tableModifier.context()));
        } else if (chosen.contains(columns.get(i))) {
          set.put(
              ordinal,
              action == ActionKind.SET_NULL ? null : tableModifier.defaultOf(child, ordinal));
        }
      }
      tableModifier.update(child, rows, set);
    }
  }

  /// Runs the checks of the statement that has ended.
  void endStatement() {
    statementChecks.drain(due ->
        runChecks(tableModifier.locksParentsAtCommit() ? deferExistingParents(due) : due, false));
    validating = false;
  }

  /// Defers to the commit the checks whose parents currently exist, and returns the other checks.
  private List<Check> deferExistingParents(List<Check> checks) {
    List<Check> others = new ArrayList<>();
    List<Check> lookedUp = new ArrayList<>();
    List<byte[]> keys = new ArrayList<>();
    for (Check check : checks) {
      byte[] key = check.parentSide() || current(check) == null ? null : parentKey(check);
      (key == null ? others : lookedUp).add(check);
      if (key != null) {
        keys.add(key);
      }
    }
    List<byte @Nullable []> found =
        keys.isEmpty() ? List.of() : tableModifier.transaction().peek(keys);
    for (int i = 0; i < lookedUp.size(); i++) {
      if (found.get(i) == null) {
        others.add(lookedUp.get(i));
      } else if (notYetLocked.add(List.of(lookedUp.get(i).key().id(), new Bytes(keys.get(i))))) {
        transactionChecks.add(lookedUp.get(i));
      }
    }
    return others;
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
    locked.clear();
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
        withoutParent(due.stream().filter(each -> !each.parentSide()).toList(), validating),
        deferred);
    requireNoChildren(
        withoutParent(due.stream().filter(Check::parentSide).toList(), false), deferred);
  }

  /// Returns the checks whose parent does not exist.
  ///
  /// @param bulk whether the checks are for a bulk load or for all rows of a table
  private List<Check> withoutParent(List<Check> checks, boolean bulk) {
    List<Check> without = new ArrayList<>();
    List<Check> lookedUp = new ArrayList<>();
    List<ReferencedEntry> entries = new ArrayList<>();
    for (Check check : checks) {
      ReferencedEntry entry = parentEntry(check);
      if (entry == null) {
        without.add(check);
      } else {
        lookedUp.add(check);
        entries.add(entry);
      }
    }
    Map<Bytes, @Nullable Object[]> found = lockExistingParents(lookedUp, entries, bulk);
    for (int i = 0; i < lookedUp.size(); i++) {
      if (!entries.get(i).isAmong(found)) {
        without.add(lookedUp.get(i));
      }
    }
    return without;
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

  /// Returns the entries that exist, as {@link ParentLocks#lock} does, and protects them by a lock
  /// or a validated read.
  ///
  /// @param checks either all parent-side or all child-side
  /// @param entries the index entry of each check's parent
  private Map<Bytes, @Nullable Object[]> lockExistingParents(
      List<Check> checks, List<ReferencedEntry> entries, boolean bulk) {
    List<byte[]> keys = Lists.map(entries, ReferencedEntry::key);
    Map<List<Integer>, Set<Bytes>> byIndex = new LinkedHashMap<>();
    for (int i = 0; i < checks.size(); i++) {
      ReferencedEntry entry = entries.get(i);
      byIndex
          .computeIfAbsent(List.of(entry.table(), entry.index()), _ -> new LinkedHashSet<>())
          .add(new Bytes(keys.get(i)));
    }
    StorageTransaction transaction = tableModifier.transaction();
    boolean serializable = tableModifier.isolation() == Isolation.SERIALIZABLE;
    if (byIndex.size() > 1
        && !bulk
        && keys.size() <= Prefetches.ROWS_MAX
        && !checks.getFirst().parentSide()) {
      tableModifier
          .prefetches()
          .prefetchParents(
              IntStream.range(0, keys.size())
                  .filter(i -> checks.get(i).key().index() == IndexDescriptor.PRIMARY)
                  .mapToObj(keys::get)
                  .toList());
    }
    Map<Bytes, @Nullable Object[]> present = new HashMap<>();
    byIndex.forEach((index, distinct) -> {
      List<byte[]> wanted = distinct.stream().map(Bytes::array).toList();
      long lockedThen =
          locked.size() + distinct.stream().filter(key -> !locked.contains(key)).count();
      // A removed parent key needs no lock, because it is among the transaction's own writes.
      boolean reads =
          checks.getFirst().parentSide()
              || (serializable && (bulk || lockedThen > LOCKED_MAX || !transaction.hasLockModes()));
      if (!reads && transaction.hasLockModes()) {
        ParentLocks parents = new ParentLocks(tableModifier, index.getFirst(), index.getLast());
        if (lockedThen > LOCKED_MAX_NON_SERIALIZABLE) {
          present.putAll(parents.validate(wanted));
        } else {
          locked.addAll(distinct);
          present.putAll(parents.lock(wanted));
        }
        return;
      }
      List<byte @Nullable []> values =
          reads
              ? transaction.get(wanted)
              : transaction.lock(wanted, LockStrength.SHARE, LockWait.WAIT).values();
      EntryLayout layout =
          tableModifier.layout(index.getFirst()).indexNumbered(index.getLast()).entries();
      for (int i = 0; i < wanted.size(); i++) {
        byte[] value = values.get(i);
        if (value != null) {
          present.put(
              new Bytes(wanted.get(i)), LossyKeys.stored(layout, layout, wanted.get(i), value));
        }
      }
    });
    byIndex.forEach((index, distinct) ->
        tableModifier
            .tables()
            .counts()
            .lookedUp(
                tableModifier.catalog().table(index.getFirst()),
                index.getLast(),
                distinct.size(),
                distinct.stream().filter(present::containsKey).count()));
    return present;
  }

  /// Returns the index key of a check's parent; null if no parent can have the values.
  private byte @Nullable [] parentKey(Check check) {
    ReferencedEntry entry = parentEntry(check);
    return entry == null ? null : entry.key();
  }

  private @Nullable ReferencedEntry parentEntry(Check check) {
    return ReferencedEntry.of(tableModifier, check.key(), check.values(), tableModifier.context());
  }

  /// @param deferred whether the checks are among those of the commit
  private void requireNoChildren(List<Check> absent, boolean deferred) {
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
