package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.BuiltInObject;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.DefaultPrivilege;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.EnumDescriptor;
import io.halcyon.sql.catalog.MultirangeDescriptor;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.deparse.DefaultValueDeparser;
import io.halcyon.sql.pgcatalog.deparse.InstalledExtensions;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.InformationDomains;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails.Label;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `pg_type` and `pg_enum`. Stateless.
final class PgTypes {

  private PgTypes() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_type", PgTypes::types),
        SystemTable.of("pg_catalog.pg_enum", PgTypes::labels),
        SystemTable.of("pg_catalog.pg_range", PgRanges::fill));
  }

  private static void types(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    InstalledExtensions installed = InstalledExtensions.of(catalog);
    var acls = AclColumns.ofBuiltIns(catalog, session);
    for (SqlType type : Types.all()) {
      type(
          rows,
          type,
          Extension.has(type)
              ? SystemOids.schemaId(installed.schemaOf(Extension.of(type)), catalog)
              : SystemOids.PG_CATALOG,
          SystemOids.OWNER);
      var _ =
          rows.set("typacl", type.isArray() ? null : acls.apply(BuiltInObject.ofType(type.oid())));
    }
    long earthSchema = SystemOids.schemaId(installed.schemaOf(Extension.EARTHDISTANCE), catalog);
    type(rows, Types.CUBE, earthSchema, SystemOids.OWNER);
    TypeStorage.ofDomain(rows);
    var _ =
        rows.set("oid", Types.EARTH.declaredOid())
            .set("typname", "earth")
            .set("typacl", acls.apply(BuiltInObject.ofType(Types.EARTH.declaredOid())))
            .set("typtype", "d")
            .set("typbasetype", Types.CUBE.oid())
            .set("typarray", DomainDescriptor.arrayOf(Types.EARTH.declaredOid()));
    arrayOfDomain(rows, Types.EARTH.declaredOid(), "earth", earthSchema, SystemOids.OWNER, catalog);
    for (SqlType type : InformationDomains.ALL) {
      Domain domain = Objects.requireNonNull(type.domain());
      type(rows, type, SystemOids.schemaId(domain.schema(), catalog), SystemOids.OWNER);
      TypeStorage.ofDomain(rows);
      var _ =
          rows.set("oid", domain.oid())
              .set("typname", domain.name())
              .set("typtype", "d")
              .set("typispreferred", false)
              .set("typbasetype", type.oid())
              .set("typtypmod", domain.modifier())
              .all(domain.defaultText(), "typdefault", "typdefaultbin")
              .all(0, "typelem", "typarray");
    }
    for (SystemTable table : SystemTables.all()) {
      long schema = SystemOids.schemaId(table.relation().schema(), catalog);
      withArray(rows, table.rowType(), schema, SystemOids.OWNER, table.relation().id(), null);
    }
    for (Descriptor descriptor : Lists.filter(catalog.all(), DefaultPrivilege.Kind::definesType)) {
      SqlArray acl = AclColumns.acl(descriptor.id(), "T", catalog, session);
      if (descriptor instanceof EnumDescriptor listed) {
        withArray(rows, listed.type(), listed.schema(), catalog.owner(listed.id()).id(), 0, acl);
      }
      if (descriptor instanceof UserDefinedType own
          && (own instanceof RangeDescriptor || own instanceof MultirangeDescriptor)) {
        withArray(rows, catalog.type(own.id()), own.schema(), catalog.owner(own.id()).id(), 0, acl);
      }
      if (descriptor instanceof CompositeDescriptor own) {
        withArray(
            rows,
            catalog.type(own.id()),
            own.schema(),
            catalog.owner(own.id()).id(),
            own.relationId(),
            acl);
      }
      SqlType type = RowTypes.of(descriptor, catalog);
      if (descriptor instanceof Relation relation && type != null) {
        withArray(
            rows, type, relation.schema(), catalog.owner(relation.id()).id(), relation.id(), acl);
      }
      if (descriptor instanceof DomainDescriptor domain) {
        domain(rows, domain, acl, catalog, session);
      }
    }
  }

  private static void withArray(
      SystemRows rows,
      SqlType type,
      long schema,
      long owner,
      long relation,
      @Nullable SqlArray acl) {
    type(rows, type, schema, owner);
    var _ = rows.set("typrelid", relation).set("typacl", acl);
    type(rows, Objects.requireNonNull(Types.arrayOf(type)), schema, owner);
  }

  private static void domain(
      SystemRows rows,
      DomainDescriptor domain,
      @Nullable SqlArray acl,
      CatalogSnapshot catalog,
      SessionContext session) {
    SqlType type = catalog.type(domain.type()).collated(domain.collation());
    String text =
        DefaultValueDeparser.of(domain.defaultText(), type, session.searchPath(), catalog);
    type(rows, type, domain.schema(), catalog.owner(domain.id()).id());
    TypeStorage.ofDomain(rows);
    var _ =
        rows.set("oid", domain.id())
            .set("typndims", type.isArray() ? 1 : 0)
            .set("typname", domain.name())
            .set("typacl", acl)
            .set("typtype", "d")
            .set("typispreferred", false)
            .set("typbasetype", domain.type())
            .set("typtypmod", type.domain() == null ? domain.modifier() : -1)
            .set("typnotnull", domain.notNull())
            .set("typdefault", text)
            .set("typdefaultbin", text)
            .set("typelem", 0)
            .set("typarray", type.isArray() ? 0 : DomainDescriptor.arrayOf(domain.id()));
    long owner = catalog.owner(domain.id()).id();
    arrayOfDomain(rows, domain.id(), domain.name(), domain.schema(), owner, catalog);
  }

  private static void arrayOfDomain(
      SystemRows rows, int domain, String name, long schema, long owner, CatalogSnapshot catalog) {
    SqlType array = catalog.findType(DomainDescriptor.arrayOf(domain));
    if (array != null) {
      type(rows, array, schema, owner);
      var _ =
          rows.set("oid", array.declaredOid())
              .set("typname", "_" + name)
              .set("typelem", domain)
              .all(0, "typmodin", "typmodout");
    }
  }

  private static void type(SystemRows rows, SqlType type, long schema, long owner) {
    String kind =
        switch (type.kind()) {
          case BASE -> "b";
          case COMPOSITE -> "c";
          case DOMAIN -> "d";
          case ENUM -> "e";
          case PSEUDO -> "p";
          case RANGE -> "r";
          case MULTIRANGE -> "m";
        };
    var _ =
        rows.next()
            .set("oid", type.oid())
            .set("typname", type.name())
            .set("typnamespace", schema)
            .set("typowner", owner)
            .set("typlen", type.length())
            .set("typtype", kind)
            .set("typcategory", String.valueOf(type.category()))
            .set("typispreferred", type.preferred())
            .set("typisdefined", true)
            .set("typdelim", String.valueOf(type.delimiter()))
            .set("typelem", type.elementOid())
            .set("typarray", type.arrayOid())
            .set("typnotnull", false)
            .set("typtypmod", -1)
            .set("typcollation", type.collationOid())
            .all(0, "typrelid", "typbasetype", "typndims");
    TypeStorage.ofType(rows, type);
  }

  private static void labels(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof EnumDescriptor listed) {
        for (Label label : listed.labels()) {
          var _ =
              rows.next()
                  .set("oid", label.id())
                  .set("enumtypid", listed.id())
                  .set("enumsortorder", label.place())
                  .set("enumlabel", label.text());
        }
      }
    }
  }
}
