package io.halcyon.sql.ddl.drop;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.reference.TextBinder;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Handles the views, functions, indexes, checks and other stored SQL that read a dropped field.
public record FieldDependents(CatalogEditor editor) {
  /// Drops the SQL that selects or assigns the attributes which a statement is about to drop.
  ///
  /// @return the type, which has lost further attributes if a cascade has dropped their domains
  /// @throws SqlError 2BP01 if there is such SQL, and the action has no `CASCADE`
  public CompositeDescriptor removeFor(TableStatement.AlterTable alter, CompositeDescriptor type) {
    List<String> names = Lists.map(type.attributes(), CompositeDescriptor.Attribute::name);
    for (AlterAction action : alter.actions()) {
      if (action instanceof AlterAction.DropColumn drop && names.contains(drop.name())) {
        remove(type, names.indexOf(drop.name()), drop.cascade());
      }
    }
    return (CompositeDescriptor) Objects.requireNonNull(editor.snapshot().find(type.id()));
  }

  /// @param place the index of the attribute
  private void remove(CompositeDescriptor type, int place, boolean cascade) {
    int number = type.numbers().get(place);
    String what = editor.names().attribute(type, type.attributes().get(place).name());
    DependentTexts texts = new DependentTexts(editor, cascade, Set.of());
    editor
        .cascadeEffects()
        .runAlter(
            type.id(),
            () ->
                DropExecutor.requireNoDependents(
                    texts.remove(type.id(), each -> each.isColumn(type.id(), number), what), what));
  }

  /// Drops the SQL that has lost a column to a statement with `CASCADE`. That covers the fields
  /// which a cascade has dropped, and those read as the columns of a function in `FROM`.
  ///
  /// @param changed the composite types and relations that may have lost fields
  /// @param before the catalog before the statement
  public void removeBroken(List<Descriptor> changed, CatalogSnapshot before) {
    for (Descriptor dependent : new Dependents(editor.snapshot()).transitive(changed)) {
      Descriptor old = before.find(dependent.id());
      List<StoredText> oldTexts = old == null ? List.of() : StoredTexts.of(old);
      var _ =
          new DependentTexts(editor, true, Set.of())
              .removeFrom(
                  dependent.id(),
                  text ->
                      lacksColumn(text, editor.snapshot())
                          && oldTexts.stream()
                              .noneMatch(was ->
                                  was.slot().equals(text.slot()) && lacksColumn(was, before)),
                  "a dropped field");
    }
  }

  /// The validation at the end of the statement reports any other error.
  private static boolean lacksColumn(StoredText text, CatalogSnapshot catalog) {
    SqlError error = TextBinder.bind(text, catalog).error();
    return error != null && error.sqlState().equals(SqlState.UNDEFINED_COLUMN);
  }
}
