package io.halcyon.sql.ddl.drop;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.routine.CustomObjectEditor;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Drops operators, casts and text search objects, with the objects that use them.
public record CustomObjectRemover(CatalogEditor editor) {
  public String drop(ObjectStatement.Drop drop) {
    List<CustomObject> named = new ArrayList<>();
    for (ObjectRef object : drop.objects()) {
      try {
        named.add(new CustomObjectEditor(editor).find(object));
      } catch (SqlError e) {
        boolean missing =
            Set.of(
                    SqlState.UNDEFINED_OBJECT,
                    SqlState.UNDEFINED_FUNCTION,
                    SqlState.INVALID_SCHEMA_NAME)
                .contains(e.sqlState());
        editor.skipOrThrow(drop.ifExists() && missing, e);
      }
    }
    for (CustomObject each : named) {
      // The lookup of a cast has checked the owners of its types.
      if (!(each instanceof CastDescriptor)) {
        editor.cascadeEffects().runDrop(each.id(), each.namespace(), () -> {});
      }
    }
    Set<Integer> together = Set.copyOf(Lists.map(named, CustomObject::id));
    editor
        .cascadeEffects()
        .run(_ -> {}, () -> named.forEach(each -> remove(each, drop.cascade(), together)));
    return "DROP " + drop.kind().words();
  }

  /// Removes the operators, casts and configurations that need an object which is being dropped.
  /// Without `cascade`, only returns their descriptions.
  ///
  /// @param what describes the dropped object in messages
  List<String> removeWith(int needed, String what, boolean cascade, Set<Integer> droppedTogether) {
    List<String> dependents = new ArrayList<>();
    for (CustomObject each : editor.snapshot().customObjects().all()) {
      CatalogSnapshot catalog = editor.snapshot();
      if (catalog.find(each.id()) == null
          || !(each.needs().contains(needed)
              || Lists.any(catalog.customObjects().typesOf(each), type -> type.id() == needed))) {
        continue;
      }
      if (droppedTogether.contains(each.id())) {
        remove(each, cascade, droppedTogether);
      } else if (cascade) {
        editor.cascadeEffects().recordDrop(editor.names().of(each));
        remove(each, true, droppedTogether);
      } else {
        dependents.add(editor.names().of(each) + " depends on " + what);
      }
    }
    return dependents;
  }

  /// Removes an object, unless a cascade has already removed it.
  void remove(CustomObject object, boolean cascade, Set<Integer> droppedTogether) {
    if (editor.snapshot().find(object.id()) == null) {
      return;
    }
    String what = editor.names().of(object);
    List<String> dependents = removeWith(object.id(), what, cascade, droppedTogether);
    dependents.addAll(
        new DependentTexts(editor, cascade, droppedTogether).remove(object.id(), what));
    DropExecutor.requireNoDependents(dependents, what);
    for (OperatorDescriptor other : editor.snapshot().customObjects().operators()) {
      if (other.commutator() == object.id() || other.negator() == object.id()) {
        editor.put(
            other.linked(
                other.commutator() == object.id() ? 0 : other.commutator(),
                other.negator() == object.id() ? 0 : other.negator()));
      }
    }
    editor.transaction().edit().remove(object.id());
    editor.transaction().catalogChanged();
  }
}
