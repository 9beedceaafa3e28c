package io.halcyon.sql.table.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint.ActionKind;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.Routines;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.table.ColumnMapping;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.ForeignKeys.Check;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the `ON DELETE` and `ON UPDATE` actions of foreign keys, after the statement's own writes.
/// {@link ForeignKeys} runs the checks that they leave. Owned by the session's thread.
final class ReferentialActions {
  private final TableModifier tableModifier;
  private final ForeignKeys foreignKeys;
  private final ReferencingRowFinder childFinder;

  ReferentialActions(
      TableModifier tableModifier, ForeignKeys foreignKeys, ReferencingRowFinder childFinder) {
    this.tableModifier = tableModifier;
    this.foreignKeys = foreignKeys;
    this.childFinder = childFinder;
  }

  /// Schedules the actions for updated or deleted rows, also as rows of the table's ancestors.
  ///
  /// @param after null if the rows were deleted
  void onParentsWritten(TableDescriptor table, Batch before, @Nullable Batch after) {
    schedule(table, before, after);
    for (TableDescriptor ancestor : tableModifier.catalog().partitions().ancestors(table)) {
      ColumnMapping mapping = new ColumnMapping(ancestor, table);
      schedule(ancestor, mapping.toTable(before), after == null ? null : mapping.toTable(after));
    }
  }

  /// Schedules the checks and actions of the foreign keys that reference a table.
  ///
  /// @param after null if the rows were deleted
  void schedule(TableDescriptor table, Batch before, @Nullable Batch after) {
    if (tableModifier.catalog().referring(table.id()).isEmpty() || tableModifier.isReplicaRole()) {
      return;
    }
    // The actions must wait: they may modify rows that the statement has read but not yet written.
    Supplier<Batch> old = tableModifier.retain(table, before);
    Supplier<Batch> changed = after == null ? null : tableModifier.retain(table, after);
    DmlStatementState statement = tableModifier.currentStatement();
    statement.actionsOfLastRows++;
    statement.referentialActions.add(() ->
        tableModifier.runAction(
            () -> run(table, old.get(), changed == null ? null : changed.get())));
  }

  /// Runs the referential actions for deleted or updated parent rows.
  ///
  /// @param after the new rows; null for a delete
  private void run(TableDescriptor parent, Batch before, @Nullable Batch after) {
    for (TableDescriptor child : tableModifier.catalog().referring(parent.id())) {
      for (ForeignKeyDescriptor key : child.foreignKeys()) {
        // The key of a partitioned table covers the rows of its partitions.
        if (key.table() == parent.id()
            && !key.parentDisabled()
            && child.inheritedFrom(key.id()) == 0) {
          run(parent, child, key, before, after);
        }
      }
    }
  }

  private void run(
      TableDescriptor parent,
      TableDescriptor child,
      ForeignKeyDescriptor key,
      Batch before,
      @Nullable Batch after) {
    List<Integer> ordinals = ForeignKeys.ordinals(parent, key.referenced());
    ActionKind action = after == null ? key.onDelete() : key.onUpdate();
    List<SqlType> types = ForeignKeys.types(parent, ordinals);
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
      case NO_ACTION -> removed.forEach(foreignKeys::schedule);
      case RESTRICT -> foreignKeys.requireNoChildren(removed, false);
      case CASCADE, SET_NULL, SET_DEFAULT ->
          (isObserved(child)
                  ? Lists.map(removed, List::of)
                  : ReferencingRowFinder.groupByScan(removed))
              .forEach(checks -> applyAction(checks, findChildren(checks), action, set, null));
    }
    if (action == ActionKind.SET_DEFAULT) {
      // The default may equal the parent key that was just removed.
      removed.forEach(foreignKeys::checkAtStatementEnd);
    }
  }

  /// Returns whether functions could tell that the action for each parent is a statement of its
  /// own.
  private boolean isObserved(TableDescriptor child) {
    Routines routines = tableModifier.catalog().routines();
    return Lists.any(routines.betweenRows(child), id -> routines.of(id).reach() != Reach.NONE);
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
    List<Integer> ordinals = ForeignKeys.ordinals(parent, key.referenced());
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
      checks.forEach(foreignKeys::checkAtCommit);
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
    Privilege privilege = deletes ? Privilege.DELETE : Privilege.UPDATE;
    PrivilegeChecker.ofOwner(tableModifier.catalog(), child.id()).require(privilege, child.id());
    tableModifier
        .context()
        .session()
        .services()
        .audit()
        .onWrite(tableModifier.catalog(), child, privilege, deletes ? List.of() : chosen);
    boolean triggered = !tableModifier.catalog().partitions().withTriggers(child).isEmpty();
    if (triggered) {
      // A trigger may skip the change of a row.
      checks.forEach(foreignKeys::checkAtStatementEnd);
    }
    if (found.isEmpty() && child.triggers().isEmpty()) {
      return;
    }
    Runnable change =
        () ->
            tableModifier.runAsNewCommand(() -> change(check, found, action, chosen, replacement));
    if (deletes && !triggered) {
      // No expression is evaluated.
      change.run();
    } else {
      runAsOwnerOf(child, change);
    }
  }

  /// Runs a foreign key action as the table's owner, because the table's defaults, checks and
  /// trigger conditions are the owner's code. If the table has no recorded owner, its expressions
  /// gain no privileges.
  private void runAsOwnerOf(TableDescriptor table, Runnable change) {
    EvaluationContext callerContext = tableModifier.context();
    SessionContext session = callerContext.session();
    RoleDescriptor owner = tableModifier.catalog().owner(table.id());
    boolean recorded = table.temporary() || owner.owns().contains(table.id());
    if (!recorded || owner.name().equals(session.user())) {
      change.run();
      return;
    }
    var _ =
        session
            .services()
            .roleSwitch()
            .runAs(
                owner.name(),
                session,
                ownerSession -> {
                  tableModifier.runIn(callerContext.in(ownerSession), change);
                  return true;
                });
  }

  private void change(
      Check check,
      List<Supplier<Batch>> found,
      ActionKind action,
      List<Integer> chosen,
      @Nullable Object @Nullable [] replacement) {
    TableDescriptor child = check.child();
    boolean deletes = action == ActionKind.CASCADE && replacement == null;
    // The action is a statement of its own, whose triggers fire even if it finds no row.
    Event event = deletes ? Event.DELETE : Event.UPDATE;
    Set<Integer> assigned = deletes ? Set.of() : Set.copyOf(ForeignKeys.ordinals(child, chosen));
    tableModifier.triggers().fireBeforeStatement(child, event, assigned);
    for (Supplier<Batch> retained : found) {
      Batch rows = retained.get();
      if (deletes) {
        var _ = tableModifier.rows().delete(child, rows);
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
          set.put(ordinal, action == ActionKind.SET_NULL ? null : defaultOf(child, ordinal));
        }
      }
      setColumns(child, rows, set);
    }
    tableModifier.triggers().endReferentialAction(child, event, assigned);
  }

  /// Sets columns of rows to constants.
  private void setColumns(TableDescriptor table, Batch before, Map<Integer, @Nullable Object> set) {
    List<Vector> columns = new ArrayList<>(before.columns().subList(0, table.columns().size()));
    set.forEach((ordinal, value) ->
        columns.set(
            ordinal,
            Vector.repeat(
                table.columns().get(ordinal).sqlType().physicalType(), value, before.size())));
    var _ =
        tableModifier
            .rows()
            .update(table, before, new Batch(before.size(), columns), set.keySet(), _ -> {});
  }

  private @Nullable Object defaultOf(TableDescriptor table, int ordinal) {
    BoundExpression value = tableModifier.layout(table.id()).defaults().get(ordinal);
    if (value == null) {
      return null;
    }
    return CompiledExpression.value(value, tableModifier.context());
  }
}
