package io.halcyon.sql.ddl.dependency;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.expression.ColumnAliasRewriter;
import java.util.List;

/// Determines which views and materialized views are affected by a change to a table's column.
public final class DependentViews {
  private final CatalogEditor editor;
  private final TableDescriptor table;

  public DependentViews(CatalogEditor editor, TableDescriptor table) {
    this.editor = editor;
    this.table = table;
  }

  /// Returns the views that read a column.
  public List<Relation> reading(ColumnDescriptor column) {
    return editor.snapshot().references().textsReading(table.id(), column.id()).stream()
        .filter(text -> text.kind() == StoredText.Kind.QUERY)
        .map(text -> (Relation) text.owner())
        .toList();
  }

  /// Updates stored SQL before a column that none of it reads is dropped. Each view records how
  /// many of the table's leading columns it sees.
  public void updateForDroppedColumn(ColumnDescriptor column) {
    CatalogSnapshot catalog = editor.snapshot();
    int place = table.columns().stream().filter(each -> !each.hidden()).toList().indexOf(column);
    for (Descriptor user : catalog.dependents(table.id())) {
      Descriptor updated =
          StoredTexts.rewritten(
              user, text -> new ColumnAliasRewriter(text, catalog, table.id(), place).rewritten());
      if (updated instanceof Relation view && view.uses().contains(table.id())) {
        updated =
            (Descriptor)
                view.finding(found ->
                    found.id() == table.id() && place < found.columns()
                        ? new Relation.Found(found.id(), found.columns() - 1)
                        : found);
      }
      if (!updated.equals(user)) {
        editor.put(updated);
      }
    }
  }
}
