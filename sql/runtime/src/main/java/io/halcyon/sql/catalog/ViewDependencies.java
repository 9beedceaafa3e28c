package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.List;

/// The catalog dependencies of a temporary view. Other sessions cannot see the view, so it does not
/// block their DDL. Instead, the view is dropped once a dependency is gone, or a column that it
/// sees has changed. Immutable.
public final class ViewDependencies {
  private record Column(int relation, String name, int type, int modifier) {}

  private final ViewDescriptor view;
  private final List<Integer> objects;
  private final List<Column> columns;

  /// @param catalog a version in which the view is valid
  public ViewDependencies(ViewDescriptor view, CatalogSnapshot catalog) {
    this.view = view;
    this.objects =
        Lists.filter(new Dependencies(catalog).direct(view), id -> catalog.find(id) != null);
    this.columns = columns(catalog);
  }

  public boolean areMetBy(CatalogSnapshot catalog) {
    return objects.stream().allMatch(id -> catalog.find(id) != null)
        && columns.equals(columns(catalog));
  }

  private List<Column> columns(CatalogSnapshot catalog) {
    List<Column> all = new ArrayList<>();
    for (Relation.Found used : view.names().values()) {
      if (catalog.find(used.id()) instanceof Relation relation) {
        catalog.described(relation).columns().stream()
            .filter(each -> !each.hidden())
            .limit(used.columns())
            .forEach(each ->
                all.add(new Column(used.id(), each.name(), each.type().oid(), each.modifier())));
      }
    }
    return all;
  }
}
