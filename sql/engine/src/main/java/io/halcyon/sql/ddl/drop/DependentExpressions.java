package io.halcyon.sql.ddl.drop;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.type.EnumDdlExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the parts of tables and domains whose stored expressions reference an object that is being
/// dropped. Each method returns their descriptions. If `cascade` is set, it removes them instead
/// and returns an empty list.
///
/// @param names tests whether a stored expression references the object
record DependentExpressions(CatalogEditor editor, Predicate<String> names, boolean cascade) {
  /// Processes all tables and domains that depend on the object.
  ///
  /// @param what describes the object in messages
  /// @param droppedTogether objects that are removed in the same statement
  List<String> removeAll(int object, String what, Set<Integer> droppedTogether) {
    List<String> parts = new ArrayList<>();
    for (Descriptor user : editor.snapshot().dependents(object)) {
      if (user.id() == object || droppedTogether.contains(user.id())) {
        continue;
      }
      switch (editor.snapshot().find(user.id())) {
        case TableDescriptor table ->
            parts.addAll(
                removeFrom(
                    table,
                    trigger -> in(trigger.condition()),
                    policy -> Lists.any(policy.conditions(), each -> in(each.text()))));
        case DomainDescriptor domain -> parts.addAll(removeFrom(domain, droppedTogether));
        case null, default -> {}
      }
    }
    return Lists.map(parts, part -> part + " depends on " + what);
  }

  /// Processes a domain. If its default references the object, the whole domain is dropped, as in
  /// PostgreSQL.
  List<String> removeFrom(DomainDescriptor domain, Set<Integer> droppedTogether) {
    boolean whole = in(domain.defaultText());
    List<CheckDescriptor> checks = Lists.filter(domain.checks(), each -> in(each.condition()));
    List<String> parts =
        whole
            ? List.of("type " + domain.name())
            : Lists.map(checks, each -> "constraint " + each.name());
    if (!cascade || parts.isEmpty()) {
      return parts;
    }
    parts.forEach(editor.cascadeEffects()::recordDrop);
    if (whole) {
      new TypeRemover(editor).remove(domain, true, droppedTogether);
    } else {
      new EnumDdlExecutor(editor)
          .putChanged(
              domain.withChecks(Lists.filter(domain.checks(), each -> !checks.contains(each))));
    }
    return List.of();
  }

  /// @param triggers selects the triggers that depend on the object
  /// @param policies selects the policies that depend on the object
  List<String> removeFrom(
      TableDescriptor table, Predicate<TriggerDescriptor> triggers, Predicate<Policy> policies) {
    List<String> parts = new ArrayList<>();
    TableDescriptor left = table;
    for (TriggerDescriptor trigger : Lists.filter(table.triggers(), triggers)) {
      parts.add("trigger %s on table %s".formatted(trigger.name(), table.name()));
      left = left.replacing(trigger, null);
    }
    for (Policy policy : Lists.filter(table.security().policies(), policies)) {
      parts.add(policy.described(table));
      left = left.secured(left.security().replacing(policy, null));
    }
    List<ColumnDescriptor> generated = new ArrayList<>();
    for (ColumnDescriptor column : Lists.filter(table.columns(), each -> in(each.defaultText()))) {
      String described = "column %s of table %s".formatted(column.name(), table.name());
      if (column.generated() == ColumnDescriptor.Generated.STORED) {
        parts.add(described);
        generated.add(column);
      } else {
        parts.add("default value for " + described);
        left = left.changing(column.id(), known -> known.withDefault(null, known.generated()));
      }
    }
    for (CheckDescriptor check : Lists.filter(table.checks(), each -> in(each.condition()))) {
      parts.add("constraint %s on table %s".formatted(check.name(), table.name()));
      left = left.withChecks(Lists.filter(left.checks(), each -> each.id() != check.id()));
    }
    List<IndexDescriptor> indexes =
        Lists.filter(table.indexes(), index -> Lists.any(index.texts(), names));
    indexes.forEach(index -> parts.add("index " + index.name()));
    boolean needsIdentity =
        Lists.any(table.columns(), each -> each.identity() && in(each.defaultText()));
    if (!cascade || needsIdentity || parts.isEmpty()) {
      return parts;
    }
    parts.forEach(editor.cascadeEffects()::recordDrop);
    editor.transaction().edit().put(left.next());
    indexes.forEach(
        index -> new DropExecutor(editor).remove(editor.snapshot().table(table.id()), index));
    generated.forEach(column -> new DropExecutor(editor).removeColumn(table, column));
    return List.of();
  }

  private boolean in(@Nullable String expression) {
    return expression != null && names.test(expression);
  }
}
