package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.printer.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Expands `*` in a view's query to the columns that the view sees. It ignores `USING` and `WITH`,
/// so {@link ViewDeparser} verifies that the result has the same meaning.
record ViewStarExpander(CatalogView inside) implements Spelling {
  @Override
  public List<Query.Item> items(Query.Select select) {
    List<TableRef> from = select.from().stream().flatMap(ViewStarExpander::joined).toList();
    return select.items().stream().flatMap(item -> expand(item, from).stream()).toList();
  }

  private static Stream<TableRef> joined(TableRef item) {
    return item instanceof TableRef.Join join
        ? Stream.concat(joined(join.left()), joined(join.right()))
        : Stream.of(item);
  }

  private List<Query.Item> expand(Query.Item item, List<TableRef> from) {
    if (!(item.expression() instanceof Expression.ColumnRef star) || !star.star()) {
      return List.of(item);
    }
    List<Query.Item> items = new ArrayList<>();
    for (TableRef each : from) {
      List<List<String>> columns =
          each instanceof TableRef.Relation table ? columns(table) : List.of();
      if (columns.isEmpty() && star.parts().isEmpty()) {
        return List.of(item);
      }
      for (List<String> parts : columns) {
        if (star.parts().isEmpty() || star.parts().getLast().equals(parts.getFirst())) {
          items.add(
              new Query.Item(item.at(), new Expression.ColumnRef(item.at(), parts, false), null));
        }
      }
    }
    return items.isEmpty() ? List.of(item) : items;
  }

  /// Returns a table's columns as pairs of table and column name, with the query's aliases applied.
  private List<List<String>> columns(TableRef.Relation table) {
    RelationDescriptor meant = inside.relation(table.name().parts());
    if (meant == null) {
      return List.of();
    }
    TableRef.Alias alias = table.alias();
    String name = alias == null ? table.name().last() : Objects.requireNonNull(alias.name());
    List<String> given = alias == null ? List.of() : alias.columns();
    List<String> own =
        Lists.filter(Lists.map(meant.outputs(), OutputColumn::name), each -> !each.isEmpty());
    return Stream.concat(given.stream(), own.stream().skip(given.size()))
        .map(column -> List.of(name, column))
        .toList();
  }
}
