package io.halcyon.sql.ddl.drop;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.bind.RoutineLookup;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.routine.FunctionEditor;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Drops functions, procedures and aggregates, with the objects that call them.
public record FunctionRemover(CatalogEditor editor) {

  public String drop(ObjectStatement.Drop drop) {
    List<FunctionDescriptor> named = new ArrayList<>();
    RoutineLookup routines = new RoutineLookup(editor.view());
    for (ObjectRef object : drop.objects()) {
      SqlError noType = drop.ifExists() ? routines.missingType(object) : null;
      FunctionDescriptor found = noType == null ? routines.lookUp(object) : null;
      if (found == null) {
        editor.skipOrThrow(drop.ifExists(), noType == null ? routines.missing(object) : noType);
      } else if (found.aggregate() != null && drop.kind() == ObjectKind.FUNCTION) {
        throw FunctionEditor.isAggregate(found)
            .withHint("Use DROP AGGREGATE to drop aggregate functions.");
      } else {
        named.add(found);
      }
    }
    Set<Integer> droppedTogether = Set.copyOf(Lists.map(named, FunctionDescriptor::id));
    // Dropping one function may cascade to another, so all privileges are checked first.
    named.forEach(each -> editor.cascadeEffects().runDrop(each.id(), each.schema(), () -> {}));
    editor
        .cascadeEffects()
        .run(_ -> {}, () -> named.forEach(each -> remove(each, drop.cascade(), droppedTogether)));
    return "DROP " + drop.kind().words();
  }

  /// Removes the functions whose signatures use a type or row type that is being dropped. Without
  /// `cascade`, only returns their descriptions.
  ///
  /// @param what describes the dropped object in messages
  /// @param droppedTogether objects that are removed in the same statement
  List<String> removeWith(
      int needed,
      Predicate<FunctionDescriptor> needing,
      String what,
      boolean cascade,
      Set<Integer> droppedTogether) {
    List<String> dependents =
        new CustomObjectRemover(editor).removeWith(needed, what, cascade, droppedTogether);
    for (Descriptor other : editor.snapshot().dependents(needed)) {
      if (!(editor.snapshot().find(other.id()) instanceof FunctionDescriptor function
          && needing.test(function))) {
        continue;
      }
      String described = editor.names().of(function);
      if (droppedTogether.contains(function.id())) {
        remove(function, cascade, droppedTogether);
      } else if (cascade) {
        editor.cascadeEffects().recordDrop(described);
        remove(function, true, droppedTogether);
      } else {
        dependents.add(described + " depends on " + what);
      }
    }
    return dependents;
  }

  /// Removes a function, unless a cascade has already removed it.
  ///
  /// @param cascade whether to also drop what calls it
  /// @param droppedTogether objects that are removed in the same statement
  void remove(FunctionDescriptor function, boolean cascade, Set<Integer> droppedTogether) {
    if (editor.snapshot().find(function.id()) == null) {
      return;
    }
    String what = editor.names().of(function);
    List<String> lines =
        new CustomObjectRemover(editor).removeWith(function.id(), what, cascade, droppedTogether);
    DependentTexts texts =
        new DependentTexts(editor, cascade, droppedTogether).including(function.id());
    for (Descriptor object : new Dependents(editor.snapshot()).of(function)) {
      List<String> dependents = new ArrayList<>();
      boolean alsoDropped = droppedTogether.contains(object.id());
      switch (editor.snapshot().find(object.id())) {
        // The relation is removed later, and its removal may be the cause of this one.
        case Relation _ when alsoDropped -> {}
        case Relation relation -> dependents.addAll(removeTriggers(relation, function, cascade));
        case FunctionDescriptor aggregate
            when aggregate.supportFunctions().contains(function.id()) -> {
          String described = editor.names().of(aggregate);
          if (alsoDropped) {
            remove(aggregate, cascade, droppedTogether);
          } else if (cascade) {
            editor.cascadeEffects().recordDrop(described);
            remove(aggregate, true, droppedTogether);
          } else {
            dependents.add(described);
          }
        }
        case RangeDescriptor range when range.difference() == function.id() -> {
          if (!alsoDropped && !cascade) {
            dependents.add(editor.names().of(range));
          } else {
            if (!alsoDropped) {
              editor.cascadeEffects().recordDrop(editor.names().of(range));
            }
            new TypeRemover(editor).remove(range, cascade, droppedTogether);
          }
        }
        case null, default -> {}
      }
      dependents.forEach(each -> lines.add(each + " depends on " + what));
      lines.addAll(
          texts.removeFrom(
              object.id(), text -> editor.snapshot().references().uses(text, function.id()), what));
    }
    DropExecutor.requireNoDependents(lines, what);
    if (editor.snapshot().find(function.id()) != null) {
      editor.transaction().edit().remove(function.id());
    }
  }

  /// Returns descriptions of a relation's triggers that run the function. With `cascade`, removes
  /// them and returns an empty list.
  private List<String> removeTriggers(
      Relation relation, FunctionDescriptor function, boolean cascade) {
    List<String> parts = new ArrayList<>();
    Relation left = relation;
    for (TriggerDescriptor trigger :
        Lists.filter(relation.triggers(), each -> each.function() == function.id())) {
      parts.add(editor.names().part("trigger", trigger.name(), relation));
      left =
          left instanceof ViewDescriptor view
              ? view.replacing(trigger, null)
              : ((TableDescriptor) left).replacing(trigger, null);
    }
    if (!cascade || parts.isEmpty()) {
      return parts;
    }
    parts.forEach(editor.cascadeEffects()::recordDrop);
    editor.put((Descriptor) left);
    return List.of();
  }
}
