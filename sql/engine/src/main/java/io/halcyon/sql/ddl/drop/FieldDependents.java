package io.halcyon.sql.ddl.drop;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.dependency.DependencyValidator;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.reference.TextBinder;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Drops the views, indexes, checks and other expressions that select a field which `CASCADE` has
/// dropped. Stored SQL depends on such a field if it no longer binds.
///
/// @param before the catalog before the statement
public record FieldDependents(CatalogEditor editor, CatalogSnapshot before) {
  /// @param changed the composite types and relations that may have lost fields
  public void removeAll(List<Descriptor> changed) {
    for (Descriptor dependent : new Dependents(editor.snapshot()).transitive(changed)) {
      Descriptor object = editor.snapshot().find(dependent.id());
      if (object instanceof Relation view
          && view.query() != null
          && before.find(view.id()) instanceof Relation old) {
        DependencyValidator validator = new DependencyValidator(editor);
        if (lacksField(() -> validator.bind(view, editor.snapshot()))
            && !lacksField(() -> validator.bind(old, before))) {
          new DropExecutor(editor).cascadeTo(view, Set.of());
          continue;
        }
      }
      if (object instanceof TableDescriptor table) {
        removeFrom(table);
      }
    }
  }

  private void removeFrom(TableDescriptor table) {
    var _ =
        new DependentTexts(editor, true, Set.of())
            .removeFrom(
                table.id(),
                text -> {
                  SqlError error = TextBinder.bind(text, editor.snapshot()).error();
                  return error != null && error.sqlState().equals(SqlState.UNDEFINED_COLUMN);
                },
                "a dropped field");
  }

  /// The validation at the end of the statement reports any other error.
  private static boolean lacksField(Supplier<?> binding) {
    try {
      var _ = binding.get();
      return false;
    } catch (SqlError e) {
      return e.sqlState().equals(SqlState.UNDEFINED_COLUMN);
    }
  }
}
