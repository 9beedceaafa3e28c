package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import java.util.List;

/// Produces `pg_depend`, and `pg_rewrite`, through whose rules views depend on the relations that
/// they read. Stateless.
public final class PgDependencies {
  /// The start of the OID range reserved for the rules of views.
  public static final long RULES_FROM = 3L << 29;

  private PgDependencies() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_depend", PgDependencies::dependencies),
        SystemTable.of("pg_catalog.pg_rewrite", PgDependencies::rules));
  }

  private static void rules(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof Relation view && view.query() != null) {
        var _ =
            rows.next()
                .set("oid", RULES_FROM + view.id())
                .set("rulename", "_RETURN")
                .set("ev_class", view.id())
                .set("ev_type", "1")
                .set("ev_enabled", "O")
                .set("is_instead", true)
                .set("ev_qual", "<>");
      }
    }
  }

  private static void dependencies(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (DependencyGraph.Edge edge : DependencyGraph.of(catalog)) {
      var _ =
          rows.next()
              .set("classid", edge.dependent().kind().oid())
              .set("objid", edge.dependent().id())
              .set("objsubid", edge.dependent().column())
              .set("refclassid", edge.referenced().kind().oid())
              .set("refobjid", edge.referenced().id())
              .set("refobjsubid", edge.referenced().column())
              .set("deptype", edge.type());
    }
  }
}
