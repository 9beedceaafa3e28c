package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.lexer.IdName;
import java.util.ArrayList;
import java.util.List;

/// The catalog dependencies of a temporary view. Other sessions cannot see the view, so it does not
/// block their DDL. Instead, the view is dropped once a dependency is gone, or a column that it
/// reads is gone or has another type. Immutable.
public final class ViewDependencies {
  private record Column(IdName id, int type, int modifier) {}

  private final List<IdName> parts;
  private final List<Integer> objects;
  private final List<Column> columns;

  /// @param catalog a version in which the view is valid
  public ViewDependencies(ViewDescriptor view, CatalogSnapshot catalog) {
    this.parts =
        catalog.references().of(view).stream()
            .filter(
                each -> each.kind() == Reference.Kind.COLUMN || each.kind() == Reference.Kind.FIELD)
            .map(each -> new IdName(IdName.Kind.PART, each.id(), each.part()))
            .toList();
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
    for (IdName part : parts) {
      String name = new IdNames(catalog).partName(part);
      List<OutputColumn> present =
          switch (catalog.find(part.id())) {
            case Relation relation -> catalog.described(relation).outputs();
            case CompositeDescriptor type -> OutputColumn.fieldsOf(catalog.type(type.id()));
            case null, default -> List.of();
          };
      Lists.filter(present, each -> each.name().equals(name))
          .forEach(each -> all.add(new Column(part, each.type().oid(), each.modifier())));
    }
    return all;
  }
}
