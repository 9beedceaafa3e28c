package io.halcyon.sql.pgcatalog.information;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.InformationVisibility;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.Updatability;
import io.halcyon.sql.pgcatalog.deparse.ViewDeparser;
import io.halcyon.sql.pgcatalog.schema.DependencyGraph;
import java.util.List;

/// Produces the `information_schema` views of schemas, tables, views and sequences. Stateless.
final class InformationSchema {
  private InformationSchema() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of(
            "information_schema.information_schema_catalog_name",
            (_, session, rows) -> rows.next().set("catalog_name", session.database())),
        SystemTable.of("information_schema.schemata", InformationSchema::schemata),
        SystemTable.of("information_schema.tables", InformationSchema::relations),
        SystemTable.of("information_schema.views", InformationSchema::views),
        SystemTable.of("information_schema.sequences", InformationSchema::sequences));
  }

  private static void schemata(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (String name : List.of("pg_catalog", "information_schema")) {
      schema(rows, name, AclColumns.name(RoleDescriptor.FIRST, catalog, session), session);
    }
    for (Descriptor descriptor : InformationVisibility.NAME.visibleObjects(catalog, session)) {
      if (descriptor instanceof SchemaDescriptor schema) {
        schema(rows, schema.name(), AclColumns.ownerName(schema.id(), catalog, session), session);
      }
    }
  }

  private static void schema(SystemRows rows, String name, String owner, SessionContext session) {
    var _ =
        rows.next()
            .set("catalog_name", session.database())
            .set("schema_name", name)
            .set("schema_owner", owner);
  }

  private static void relations(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (SystemTable table : SystemTables.all()) {
      String name = table.relation().name();
      relation(rows, session, table.relation().schema(), name, table.view());
    }
    for (Descriptor descriptor : InformationVisibility.NAME.visibleObjects(catalog, session)) {
      switch (descriptor) {
        // The SQL standard has no materialized views.
        case TableDescriptor table when table.materialized() == null -> {
          relation(rows, session, catalog.schemaName(table.schema()), table.name(), false);
          if (table.temporary()) {
            var _ = rows.set("table_type", "LOCAL TEMPORARY");
          }
        }
        case ViewDescriptor view -> {
          relation(rows, session, catalog.schemaName(view.schema()), view.name(), true);
          var _ = rows.set("is_insertable_into", updatable(view, catalog, session));
        }
        default -> {
          // Not a table.
        }
      }
    }
  }

  private static void relation(
      SystemRows rows, SessionContext session, String schema, String name, boolean view) {
    var _ =
        rows.next()
            .set("table_catalog", session.database())
            .set("table_schema", schema)
            .set("table_name", name)
            .set("table_type", view ? "VIEW" : "BASE TABLE")
            .set("is_insertable_into", view ? "NO" : "YES")
            .set("is_typed", "NO");
  }

  private static void views(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (SystemTable view : Lists.filter(SystemTables.all(), SystemTable::view)) {
      var _ =
          rows.next()
              .qualified("table", session, view.relation().schema(), view.relation().name())
              .set("check_option", "NONE")
              .all(
                  "NO",
                  "is_updatable",
                  "is_insertable_into",
                  "is_trigger_updatable",
                  "is_trigger_deletable",
                  "is_trigger_insertable_into");
    }
    PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
    for (Descriptor descriptor : InformationVisibility.NAME.visibleObjects(catalog, session)) {
      if (descriptor instanceof ViewDescriptor view) {
        var _ =
            rows.next()
                .set("table_catalog", session.database())
                .set("table_schema", catalog.schemaName(view.schema()))
                .set("table_name", view.name())
                .set(
                    "view_definition",
                    user.owns(view.id()) ? ViewDeparser.of(view, catalog, session) : null)
                .set("check_option", view.check() == null ? "NONE" : view.check().name())
                .all(updatable(view, catalog, session), "is_updatable", "is_insertable_into")
                .set("is_trigger_updatable", triggered(view, Event.UPDATE))
                .set("is_trigger_deletable", triggered(view, Event.DELETE))
                .set("is_trigger_insertable_into", triggered(view, Event.INSERT));
      }
    }
  }

  private static String triggered(ViewDescriptor view, Event event) {
    return view.insteadOf(event).isEmpty() ? "NO" : "YES";
  }

  private static String updatable(
      ViewDescriptor view, CatalogSnapshot catalog, SessionContext session) {
    return Updatability.of(view.id(), catalog, session).hasAssignableColumns() ? "YES" : "NO";
  }

  private static void sequences(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Descriptor descriptor : InformationVisibility.NAME.visibleObjects(catalog, session)) {
      if (descriptor instanceof SequenceDescriptor sequence
          && !DependencyGraph.isIdentity(sequence, catalog)) {
        int bits = 8 * catalog.type(sequence.type()).length();
        var _ =
            rows.next()
                .set("sequence_catalog", session.database())
                .set("sequence_schema", catalog.schemaName(sequence.schema()))
                .set("sequence_name", sequence.name())
                .set("data_type", catalog.type(sequence.type()).displayName())
                .set("numeric_precision", bits)
                .set("numeric_precision_radix", 2)
                .set("numeric_scale", 0)
                .set("start_value", Long.toString(sequence.start()))
                .set("minimum_value", Long.toString(sequence.min()))
                .set("maximum_value", Long.toString(sequence.max()))
                .set("increment", Long.toString(sequence.increment()))
                .set("cycle_option", sequence.cycle() ? "YES" : "NO");
      }
    }
  }
}
