package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.ObjectClass;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.InstalledExtensions;
import io.halcyon.sql.pgcatalog.deparse.ObjectComments;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tables of `pg_catalog` about schemas, databases and comments. Stateless.
final class PgServer {
  private static final long TRIGGERS = 2620;

  private PgServer() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_namespace", PgServer::schemas),
        SystemTable.of("pg_catalog.pg_database", DatabaseRows::databases),
        SystemTable.of("pg_catalog.pg_db_role_setting", DatabaseRows::settings),
        SystemTable.of("pg_catalog.pg_shdescription", DatabaseRows::comments),
        SystemTable.of("pg_catalog.pg_tablespace", PgTablespaces::rows),
        SystemTable.of("pg_catalog.pg_authid", RoleRows::secrets),
        SystemTable.of("pg_catalog.pg_roles", RoleRows::roles),
        SystemTable.of("pg_catalog.pg_user", RoleRows::users),
        SystemTable.of("pg_catalog.pg_shadow", RoleRows::shadow),
        SystemTable.of("pg_catalog.pg_group", RoleRows::groups),
        SystemTable.of("pg_catalog.pg_auth_members", RoleRows::members),
        SystemTable.of("pg_catalog.pg_shseclabel", RoleLabels::fill),
        SystemTable.custom(
            9_000,
            "halcyon_key_privileges",
            "grantee name,prefix text,privilege_type text",
            RoleRows::keys),
        SystemTable.of("pg_catalog.pg_collation", PgCollations::rows),
        SystemTable.of("pg_catalog.pg_description", PgServer::descriptions));
  }

  private static void schemas(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (String name : List.of("pg_catalog", "information_schema")) {
      schema(rows, SystemOids.schemaId(name, catalog), name);
      var _ = rows.set("nspacl", PgInitialPrivileges.ofSchemas(catalog, session));
    }
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof SchemaDescriptor schema) {
        schema(rows, schema.id(), schema.name());
        var _ =
            rows.set("nspowner", catalog.owner(schema.id()).id())
                .set("nspacl", AclColumns.acl(schema.id(), "n", catalog, session));
      }
    }
  }

  private static void schema(SystemRows rows, long id, String name) {
    var _ = rows.next().set("oid", id).set("nspname", name).set("nspowner", SystemOids.OWNER);
  }

  private static void descriptions(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Extension extension : InstalledExtensions.of(catalog).all().keySet()) {
      comment(rows, extension.oid(), ObjectClass.EXTENSION.oid(), 0, extension.comment());
    }
    for (Descriptor descriptor : catalog.all()) {
      if (!(descriptor instanceof DatabaseDescriptor
          || descriptor instanceof TablespaceDescriptor)) {
        comment(rows, descriptor.id(), catalogOf(descriptor), 0, descriptor.comment());
      }
      if (descriptor instanceof Relation relation) {
        relation
            .triggers()
            .forEach(trigger -> comment(rows, trigger.id(), TRIGGERS, 0, trigger.comment()));
      }
      if (descriptor instanceof CompositeDescriptor type) {
        for (int number : type.numbers()) {
          comment(
              rows, type.relationId(), ObjectClass.RELATION.oid(), number, type.commentOf(number));
        }
      }
      if (descriptor instanceof ViewDescriptor view) {
        view.columnComments()
            .forEach((place, text) ->
                comment(rows, view.id(), ObjectClass.RELATION.oid(), place + 1, text));
      }
      if (descriptor instanceof TableDescriptor table) {
        for (ColumnDescriptor column : table.columns()) {
          comment(rows, table.id(), catalogOf(table), column.id(), column.comment());
        }
        ObjectComments.constraintComments(table)
            .forEach((id, text) -> comment(rows, id, ObjectClass.CONSTRAINT.oid(), 0, text));
        for (Policy policy : table.security().policies()) {
          comment(rows, policy.id(), PgPolicies.CATALOG, 0, policy.comment());
        }
        for (IndexDescriptor index : table.indexes()) {
          comment(rows, index.id(), catalogOf(table), 0, index.comment());
        }
      }
    }
  }

  /// Returns the OID of the system catalog that lists objects of this kind.
  static long catalogOf(Descriptor descriptor) {
    return switch (descriptor) {
      case SchemaDescriptor _ -> 2615;
      case SubscriptionDescriptor _ -> 6100;
      case PublicationDescriptor _ -> PgPublications.CATALOG;
      case DatabaseDescriptor _ -> 1262;
      case TablespaceDescriptor _ -> PgTablespaces.CATALOG;
      case FunctionDescriptor _ -> 1255;
      case UserDefinedType _ -> 1247;
      case CustomObject custom -> ObjectClass.of(custom).oid();
      case CollationDescriptor _ -> PgCollations.CATALOG;
      case RoleDescriptor _ -> 1260;
      case Relation _ -> 1259;
    };
  }

  private static void comment(
      SystemRows rows, long id, long catalog, int part, @Nullable String text) {
    if (text != null) {
      var _ =
          rows.next()
              .set("objoid", id)
              .set("classoid", catalog)
              .set("objsubid", part)
              .set("description", text);
    }
  }
}
