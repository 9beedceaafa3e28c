package io.halcyon.sql.pgcatalog;

import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.error.SqlError;
import java.util.Locale;
import java.util.stream.Stream;

/// The kinds of object that `classid` columns refer to, each with the catalog columns that identify
/// an object. A column name is empty if the catalog has no such column.
public enum ObjectClass {
  RELATION("pg_class", "relname", "relnamespace", ""),
  TYPE("pg_type", "typname", "typnamespace", ""),
  FUNCTION("pg_proc", "proname", "pronamespace", ""),
  COLLATION("pg_collation", "collname", "collnamespace", ""),
  OPERATOR("pg_operator", "oprname", "oprnamespace", ""),
  CAST("pg_cast", "castsource", "", "casttarget"),
  TEXT_SEARCH_CONFIGURATION("pg_ts_config", "cfgname", "cfgnamespace", ""),
  TEXT_SEARCH_DICTIONARY("pg_ts_dict", "dictname", "dictnamespace", ""),
  TEXT_SEARCH_TEMPLATE("pg_ts_template", "tmplname", "tmplnamespace", ""),
  CONSTRAINT("pg_constraint", "conname", "connamespace", "conrelid"),
  DEFAULT_VALUE("pg_attrdef", "adnum", "", "adrelid"),
  RULE("pg_rewrite", "rulename", "", "ev_class"),
  TRIGGER("pg_trigger", "tgname", "", "tgrelid"),
  POLICY("pg_policy", "polname", "", "polrelid"),
  DEFAULT_ACL("pg_default_acl", "defaclobjtype", "defaclnamespace", "defaclrole"),
  PUBLICATION("pg_publication", "pubname", "", ""),
  PUBLICATION_RELATION("pg_publication_rel", "prpubid", "", "prrelid"),
  PUBLICATION_NAMESPACE("pg_publication_namespace", "pnpubid", "", "pnnspid"),
  SCHEMA("pg_namespace", "nspname", "", ""),
  EXTENSION("pg_extension", "extname", "", ""),
  LANGUAGE("pg_language", "lanname", "", ""),
  ACCESS_METHOD("pg_am", "amname", "", ""),
  TABLESPACE("pg_tablespace", "spcname", "", ""),
  DATABASE("pg_database", "datname", "", ""),
  ROLE("pg_authid", "rolname", "", "");

  public final String table;
  final String nameColumn;
  final String schemaColumn;
  final String parentColumn;

  ObjectClass(String table, String nameColumn, String schemaColumn, String parentColumn) {
    this.table = table;
    this.nameColumn = nameColumn;
    this.schemaColumn = schemaColumn;
    this.parentColumn = parentColumn;
  }

  /// @throws SqlError 0A000 if no object class has that OID
  public static ObjectClass of(long oid) {
    return Stream.of(values())
        .filter(each -> each.oid() == oid)
        .findAny()
        .orElseThrow(() -> SqlError.unsupported("object class " + oid));
  }

  public static ObjectClass of(CustomObject object) {
    return Stream.of(values())
        .filter(each -> each.table.equals(object.systemTable()))
        .findAny()
        .orElseThrow();
  }

  /// Returns the OID of its catalog.
  public long oid() {
    return SystemTables.named(table).relation().id();
  }

  public String noun() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  public ObjectAddress at(long id) {
    return new ObjectAddress(this, id, 0);
  }
}
