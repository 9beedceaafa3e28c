package io.halcyon.sql.ddl.dependency;

import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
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
}
