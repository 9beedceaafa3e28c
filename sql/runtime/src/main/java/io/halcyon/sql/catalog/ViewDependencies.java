package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.List;

/// The catalog dependencies of a temporary view. Other sessions cannot see the view, so it does not
/// block their DDL. Instead, the view is dropped once a dependency is gone, or a name in its text
/// has changed. Immutable.
public final class ViewDependencies {
  private record Column(int relation, String name, int type, int modifier) {}

  private final ViewDescriptor view;
  private final List<Integer> objects;
  private final List<Column> columns;
  // The objects that the text resolves by name, which are all but its relations.
  private final List<Integer> named;
  private final List<String> names;

  /// @param catalog a version in which the view is valid
  public ViewDependencies(ViewDescriptor view, CatalogSnapshot catalog) {
    this.view = view;
    this.objects =
        Lists.filter(new Dependencies(catalog).direct(view), id -> catalog.find(id) != null);
    this.columns = columns(catalog);
    this.named =
        catalog.references().of(view).stream()
            .filter(each ->
                each.kind() != Reference.Kind.RELATION && each.kind() != Reference.Kind.COLUMN)
            .map(Reference::id)
            .toList();
    this.names = names(catalog);
  }

  public boolean areMetBy(CatalogSnapshot catalog) {
    return objects.stream().allMatch(id -> catalog.find(id) != null)
        && columns.equals(columns(catalog))
        && names.equals(names(catalog));
  }

  private List<String> names(CatalogSnapshot catalog) {
    List<String> all = new ArrayList<>();
    for (int id : named) {
      Descriptor object = catalog.find(id);
      if (object != null
          && catalog.find(Math.abs(ObjectName.within(object))) instanceof SchemaDescriptor schema) {
        all.addAll(List.of(schema.name(), object.name()));
      }
    }
    return all;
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
