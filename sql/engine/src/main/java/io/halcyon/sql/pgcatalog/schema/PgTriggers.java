package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.InformationVisibility;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.TriggerDeparser;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.SqlArray;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Produces `pg_trigger` and related views. Besides user triggers, it lists two for each foreign
/// key (PostgreSQL has four), which show whether the key is enforced. Stateless.
public final class PgTriggers {
  /// The starts of the OID ranges reserved for foreign key triggers.
  private static final long CHILDREN_FROM = 4L << 29;

  private static final long PARENTS_FROM = 5L << 29;

  // Bits of tgtype.
  private static final int ROW = 1;
  private static final int BEFORE = 2;
  private static final int INSERT = 4;
  private static final int DELETE = 8;
  private static final int UPDATE = 16;
  private static final int TRUNCATE = 32;
  private static final int INSTEAD = 64;

  private PgTriggers() {}

  /// @param onChild whether the trigger is on the referencing table rather than the referenced one
  private record Trigger(TableDescriptor child, ForeignKeyDescriptor key, boolean onChild) {
    long id() {
      return (onChild ? CHILDREN_FROM : PARENTS_FROM) + key.id();
    }

    String name() {
      return "RI_ConstraintTrigger_" + (onChild ? "c_" : "a_") + id();
    }

    int table() {
      return onChild ? child.id() : key.table();
    }

    int other() {
      return onChild ? key.table() : child.id();
    }
  }

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of(
            "pg_catalog.pg_trigger",
            (catalog, session, rows) -> {
              CatalogView reader = new CatalogView(catalog, session.searchPath(), Map.of());
              all(catalog).forEach(trigger -> add(trigger, catalog, rows));
              TriggerDeparser.all(catalog)
                  .forEach(each -> {
                    add(each.table(), each.trigger(), rows);
                    var _ = rows.set("tgqual", each.condition(reader));
                  });
            }),
        SystemTable.of("information_schema.triggers", PgTriggers::standard),
        SystemTable.of("information_schema.triggered_update_columns", PgTriggers::updateColumns));
  }

  private static void add(Relation table, TriggerDescriptor trigger, SystemRows rows) {
    int type =
        (trigger.eachRow() ? ROW : 0)
            | (trigger.before() ? BEFORE : 0)
            | (table instanceof ViewDescriptor ? INSTEAD : 0);
    for (TriggerDescriptor.Event event : trigger.events()) {
      type |=
          switch (event) {
            case INSERT -> INSERT;
            case DELETE -> DELETE;
            case UPDATE -> UPDATE;
            case TRUNCATE -> TRUNCATE;
          };
    }
    var _ =
        rows.next()
            .set("oid", trigger.id())
            .set("tgrelid", table.id())
            .set("tgname", trigger.name())
            .set("tgfoid", trigger.function())
            .set("tgtype", type)
            .set("tgenabled", trigger.enabled() ? "O" : "D")
            .set("tgnargs", trigger.arguments().size())
            .set("tgattr", PgConstraints.vector(Types.INT2, trigger.columns()))
            .set("tgargs", arguments(trigger.arguments()))
            .set("tgisinternal", false)
            .set("tgdeferrable", trigger.deferrable())
            .set("tginitdeferred", trigger.initiallyDeferred())
            .set("tgconstraint", trigger.constraint() ? trigger.id() : 0)
            .set("tgoldtable", trigger.oldTable())
            .set("tgnewtable", trigger.newTable())
            .set(
                "tgparentid",
                table instanceof TableDescriptor stored ? stored.inheritedFrom(trigger.id()) : 0)
            .all(0, "tgconstrrelid", "tgconstrindid");
  }

  private static Bytes arguments(List<String> arguments) {
    return new Bytes(
        String.join("", Lists.map(arguments, each -> each + '\0'))
            .getBytes(StandardCharsets.UTF_8));
  }

  private static void updateColumns(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Descriptor object : InformationVisibility.CONSTRAINTS.visibleObjects(catalog, session)) {
      if (object instanceof TableDescriptor table) {
        String schema = catalog.schemaName(table.schema());
        for (TriggerDescriptor trigger : table.triggers()) {
          trigger
              .columns()
              .forEach(column ->
                  rows.next()
                      .qualified("trigger", session, schema, trigger.name())
                      .set("event_object_catalog", session.database())
                      .set("event_object_schema", schema)
                      .set("event_object_table", table.name())
                      .set("event_object_column", table.columnById(column).name()));
        }
      }
    }
  }

  /// Returns a trigger's 1-based position among those that fire at the same point.
  private static int order(TriggerDeparser text, TriggerDescriptor.Event event) {
    TriggerDescriptor own = text.trigger();
    return 1
        + Lists.filter(
                text.table().triggers(),
                each ->
                    each.events().contains(event)
                        && each.before() == own.before()
                        && each.eachRow() == own.eachRow())
            .indexOf(own);
  }

  private static void standard(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
    CatalogView reader = new CatalogView(catalog, session.searchPath(), Map.of());
    for (TriggerDeparser text : TriggerDeparser.all(catalog)) {
      if (!InformationVisibility.CONSTRAINTS.isVisibleTo(user, text.table().id())) {
        continue;
      }
      // The SQL standard has no TRUNCATE triggers.
      for (TriggerDescriptor.Event event :
          Lists.filter(text.events(), each -> each != TriggerDescriptor.Event.TRUNCATE)) {
        var _ =
            rows.next()
                .all(session.database(), "trigger_catalog", "event_object_catalog")
                .all(
                    catalog.schemaName(text.table().schema()),
                    "trigger_schema",
                    "event_object_schema")
                .set("trigger_name", text.trigger().name())
                .set("event_manipulation", event.name())
                .set("event_object_table", text.table().name())
                .set(
                    "action_condition",
                    user.owns(text.table().id()) ? text.condition(reader) : null)
                .set("action_order", order(text, event))
                .set("action_statement", text.action(reader))
                .set("action_orientation", text.orientation())
                .set("action_timing", text.timing())
                .set("action_reference_old_table", text.trigger().oldTable())
                .set("action_reference_new_table", text.trigger().newTable());
      }
    }
  }

  private static List<Trigger> all(CatalogSnapshot catalog) {
    List<Trigger> all = new ArrayList<>();
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof TableDescriptor table) {
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
          all.add(new Trigger(table, key, true));
          all.add(new Trigger(table, key, false));
        }
      }
    }
    return all;
  }

  private static void add(Trigger trigger, CatalogSnapshot catalog, SystemRows rows) {
    ForeignKeyDescriptor key = trigger.key();
    IndexDescriptor index = catalog.table(key.table()).indexNumbered(key.index());
    boolean disabled = trigger.onChild() ? key.childDisabled() : key.parentDisabled();
    var _ =
        rows.next()
            .set("oid", trigger.id())
            .set("tgrelid", trigger.table())
            .set("tgname", trigger.name())
            .set("tgtype", ROW | UPDATE | (trigger.onChild() ? INSERT : DELETE))
            .set("tgenabled", disabled ? "D" : "O")
            .set("tgisinternal", true)
            .set("tgconstrrelid", trigger.other())
            .set("tgconstraint", key.id())
            .set("tgdeferrable", key.deferrable())
            .set("tginitdeferred", key.initiallyDeferred())
            .set("tgconstrindid", index == null ? 0 : index.id())
            .set("tgattr", SqlArray.empty(Types.INT2))
            .set("tgargs", arguments(List.of()))
            .all(0, "tgparentid", "tgfoid", "tgnargs");
  }

  /// Returns a trigger's definition as `CREATE TRIGGER`, approximated for foreign key triggers.
  /// Returns null if no trigger has that OID.
  public static @Nullable String definition(long oid, boolean brief, CatalogView reader) {
    CatalogSnapshot catalog = reader.snapshot();
    for (TriggerDeparser text : TriggerDeparser.all(catalog)) {
      if (text.trigger().id() == oid) {
        return text.definition(brief, reader);
      }
    }
    for (Trigger trigger : all(catalog)) {
      if (trigger.id() == oid) {
        TableDescriptor table = catalog.table(trigger.table());
        return "CREATE CONSTRAINT TRIGGER %s AFTER %s OR UPDATE ON %s FOR EACH ROW /* enforces %s */"
            .formatted(
                QuotedName.of(trigger.name()),
                trigger.onChild() ? "INSERT" : "DELETE",
                QuotedName.along(
                    reader.searchPath(), catalog.schemaName(table.schema()), table.name()),
                QuotedName.of(trigger.key().name()));
      }
    }
    return null;
  }
}
