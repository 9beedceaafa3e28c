package io.halcyon.sql.pgcatalog.schema;

import static io.halcyon.sql.pgcatalog.ObjectClass.COLLATION;
import static io.halcyon.sql.pgcatalog.ObjectClass.DATABASE;
import static io.halcyon.sql.pgcatalog.ObjectClass.DEFAULT_ACL;
import static io.halcyon.sql.pgcatalog.ObjectClass.FUNCTION;
import static io.halcyon.sql.pgcatalog.ObjectClass.POLICY;
import static io.halcyon.sql.pgcatalog.ObjectClass.RELATION;
import static io.halcyon.sql.pgcatalog.ObjectClass.ROLE;
import static io.halcyon.sql.pgcatalog.ObjectClass.SCHEMA;
import static io.halcyon.sql.pgcatalog.ObjectClass.TYPE;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.ObjectAddress;
import io.halcyon.sql.pgcatalog.ObjectClass;
import io.halcyon.sql.pgcatalog.SystemRow;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.text.AclItem;
import java.util.List;
import java.util.stream.Stream;

/// `pg_shdepend`: the roles that own the objects of this database, hold privileges on them, or are
/// named by policies. Serves one scan.
record PgSharedDependencies(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of(
            "pg_catalog.pg_shdepend",
            (catalog, session, rows) -> new PgSharedDependencies(catalog, session, rows).fill()));
  }

  private void fill() {
    objects(DATABASE, "datdba", "datacl");
    objects(ObjectClass.TABLESPACE, "spcowner", "spcacl");
    objects(SCHEMA, "nspowner", "nspacl");
    objects(RELATION, "relowner", "relacl");
    objects(TYPE, "typowner", "typacl");
    objects(FUNCTION, "proowner", "proacl");
    objects(DEFAULT_ACL, "defaclrole", "defaclacl");
    for (SystemRow collation : SystemRow.of(COLLATION.table, catalog, session)) {
      add(COLLATION.at(collation.number("oid")), collation.number("collowner"), "o");
    }
    for (PublicationDescriptor each : catalog.publications().all()) {
      add(ObjectClass.PUBLICATION.at(each.id()), catalog.owner(each.id()).id(), "o");
    }
    for (SystemRow column : SystemRow.of("pg_attribute", catalog, session)) {
      if (column.get("attacl") != null) {
        int table = (int) column.number("attrelid");
        grants(
            ObjectAddress.ofColumn(table, (int) column.number("attnum")),
            column.acl("attacl"),
            catalog.owner(table).id());
      }
    }
    for (TableDescriptor table : catalog.secured()) {
      for (Policy policy : table.security().policies()) {
        policy.roles().forEach(role -> add(POLICY.at(policy.id()), role, "r"));
      }
    }
  }

  private void objects(ObjectClass kind, String owner, String acl) {
    for (SystemRow row : SystemRow.of(kind.table, catalog, session)) {
      ObjectAddress object = kind.at(row.number("oid"));
      // Indexes, row types and array types have the owner of their parent object.
      if (kind == DEFAULT_ACL || catalog.find((int) object.id()) != null) {
        add(object, row.number(owner), "o");
      }
      grants(object, row.acl(acl), row.number(owner));
    }
  }

  private void grants(ObjectAddress object, List<AclItem> acl, long owner) {
    acl.stream()
        .flatMap(item -> Stream.of(item.grantee(), item.grantor()))
        .distinct()
        .flatMap(name -> Stream.ofNullable(catalog.role(name)))
        .filter(role -> role.id() != owner)
        .forEach(role -> add(object, role.id(), "a"));
  }

  private void add(ObjectAddress object, long role, String type) {
    if (role >= CatalogSnapshot.FIRST_USER_ID) {
      var _ =
          rows.next()
              .set(
                  "dbid",
                  (object.kind() == DATABASE || object.kind() == ObjectClass.TABLESPACE)
                      ? 0
                      : catalog.database().id())
              .set("classid", object.kind().oid())
              .set("objid", object.id())
              .set("objsubid", object.column())
              .set("refclassid", ROLE.oid())
              .set("refobjid", role)
              .set("deptype", type);
    }
  }
}
