package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.AggregateDefinition;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.pgcatalog.SystemRows;

/// Produces `pg_aggregate`. Built-in aggregates are not composed of SQL functions, so their rows
/// reference none. Stateless.
final class PgAggregates {
  private static final int INTERNAL_TYPE = 2281;

  private PgAggregates() {}

  static void fill(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Function function : Lists.filter(Functions.all(), Function::isAggregate)) {
      add(rows, function, new AggregateDefinition(0, 0, false, INTERNAL_TYPE, null));
    }
    for (FunctionDescriptor function : catalog.routines().all()) {
      AggregateDefinition definition = function.aggregate();
      if (definition != null) {
        add(rows, catalog.routines().of(function.id()).signature(), definition);
      }
    }
  }

  private static void add(SystemRows rows, Function function, AggregateDefinition definition) {
    String kind =
        switch (function.kind()) {
          case ORDERED_SET_AGGREGATE -> "o";
          case HYPOTHETICAL_SET_AGGREGATE -> "h";
          default -> "n";
        };
    var _ =
        rows.next()
            .set("aggfnoid", function.id())
            .set("aggkind", kind)
            .set("aggnumdirectargs", function.directArguments())
            .set("aggtransfn", definition.transition())
            .set("aggfinalfn", definition.finish())
            .set("aggfinalextra", definition.finishExtra())
            .set("aggtranstype", definition.stateType())
            .set("agginitval", definition.initial())
            .set("aggmfinalextra", false)
            .all("r", "aggfinalmodify", "aggmfinalmodify")
            .all(0, "aggcombinefn", "aggserialfn", "aggdeserialfn", "aggsortop", "aggtransspace")
            .all(
                0,
                "aggmtransfn",
                "aggminvtransfn",
                "aggmfinalfn",
                "aggmtranstype",
                "aggmtransspace");
  }
}
