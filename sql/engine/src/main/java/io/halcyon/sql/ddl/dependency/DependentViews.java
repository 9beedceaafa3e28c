package io.halcyon.sql.ddl.dependency;

import io.halcyon.sql.bind.ColumnsRead;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.expression.ViewQueryRewriter;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Determines which views and materialized views are affected by a change to a table's column.
public final class DependentViews {
  private final CatalogEditor editor;
  private final TableDescriptor table;

  public DependentViews(CatalogEditor editor, TableDescriptor table) {
    this.editor = editor;
    this.table = table;
  }

  private Stream<Relation> all() {
    return referencing(editor, table);
  }

  private static Stream<Relation> referencing(CatalogEditor editor, Relation table) {
    return editor.snapshot().dependents(table.id()).stream()
        .flatMap(each ->
            each instanceof Relation view && view.uses().contains(table.id())
                ? Stream.of(view)
                : Stream.empty());
  }

  /// Returns the views that read a column.
  public List<Relation> reading(ColumnDescriptor column) {
    return editor.snapshot().references().textsReading(table.id(), column.id()).stream()
        .filter(text -> text.kind() == StoredText.Kind.QUERY)
        .map(text -> (Relation) text.owner())
        .toList();
  }

  /// Returns rewritten versions of the views that need one when a column of a table or view is
  /// renamed.
  ///
  /// @throws SqlError 0A000 if no rewrite preserves the meaning of a view
  public static List<Relation> rewriteForRename(
      CatalogEditor editor, Relation before, Relation after, String name, String newName) {
    List<String> names =
        editor.snapshot().described(before).outputs().stream()
            .map(OutputColumn::name)
            .filter(each -> !each.isEmpty())
            .toList();
    List<Relation> changed = new ArrayList<>();
    for (Relation view : referencing(editor, before).toList()) {
      Relation same =
          new ViewQueryRewriter(view, before.id())
              .renaming(names, name, newName)
              .map(view::saying)
              .filter(each -> hasSameMeaning(editor, view, each, after))
              .findFirst()
              .orElseThrow(() ->
                  SqlError.unsupported(
                          "to rename \"%s\", which would confuse %s,"
                              .formatted(name, view.described()))
                      .withHint("Drop the view and recreate it afterwards."));
      if (!same.equals(view)) {
        changed.add(same);
      }
    }
    return changed;
  }

  /// Updates the views when a column that none of them reads is dropped. Each view records how many
  /// of the table's leading columns it sees.
  public void updateForDroppedColumn(ColumnDescriptor column) {
    all().forEach(view -> editor.transaction().edit().put((Descriptor) narrowed(view, column)));
  }

  private Relation narrowed(Relation view, ColumnDescriptor column) {
    int place = table.columns().stream().filter(each -> !each.hidden()).toList().indexOf(column);
    return view.saying(new ViewQueryRewriter(view, table.id()).withoutColumn(place))
        .finding(found ->
            found.id() == table.id() && place < found.columns()
                ? new Relation.Found(found.id(), found.columns() - 1)
                : found);
  }

  private static boolean hasSameMeaning(
      CatalogEditor editor, Relation view, Relation candidate, Relation other) {
    CatalogSnapshot catalog = editor.snapshot().with(List.of((Descriptor) other), List.of());
    DependencyValidator validator = new DependencyValidator(editor);
    BoundQuery current;
    try {
      current = validator.bind(view, editor.snapshot());
    } catch (SqlError e) {
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "cannot tell which columns %s reads".formatted(view.described()))
          .withDetail("Its query fails with: " + e.message())
          .withHint("Set search_path as it was when the view was created.");
    }
    return ColumnsRead.same(() -> current, () -> validator.bind(candidate, catalog));
  }
}
