package io.halcyon.sql.schema;

import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.parser.Parser;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The columns of the queries of views, as they are before a table gets another column. Views keep
/// `*` as it was written, and know columns by their places: a new one must not come between them.
final class ViewColumns {
  private final Schema schema;
  private final Map<Relation, List<OutputColumn>> before = new HashMap<>();

  /// @param table which the views read
  ViewColumns(Schema schema, TableDescriptor table) {
    this.schema = schema;
    for (Descriptor other : schema.snapshot().all()) {
      if (other instanceof Relation view && view.uses().contains(table.id())) {
        before.put(view, columns(view));
      }
    }
  }

  private List<OutputColumn> columns(Relation view) {
    Query query = (Query) Parser.parse(String.valueOf(view.query())).getFirst();
    return QueryBinder.bind(query, schema.view().inside(view), schema.session()).columns();
  }

  /// @throws SqlError 0A000 if a view would have other columns now
  void requireSame() {
    before.forEach((view, known) -> {
      if (!columns(view).subList(0, known.size()).equals(known)) {
        throw SqlError.unsupported(
            "adding a column that would come between those of %s, whose query has *,"
                .formatted(view.described()));
      }
    });
  }
}
