package io.halcyon.sql.function;

import java.util.List;

/// The built-in functions that the session evaluates from its system catalogs.
public enum CatalogFunction {
  DESCRIBE_OBJECT("pg_describe_object"),
  IDENTIFY_OBJECT("pg_identify_object"),
  ARGUMENT_DEFAULT("pg_get_function_arg_default"),
  RULE_DEFINITION("pg_get_ruledef"),
  INDEX_PROPERTY("pg_index_has_property"),
  INDEX_POSITION("_pg_index_position"),
  METHOD_PROPERTY("pg_indexam_has_property"),
  REPLICA_IDENTITY("pg_get_replica_identity_index"),
  PUBLISHABLE("pg_relation_is_publishable"),
  PUBLICATION_TABLES("pg_get_publication_tables"),
  TEMPORARY_SCHEMA("pg_my_temp_schema"),
  SERIAL_SEQUENCE("pg_get_serial_sequence"),
  SEQUENCE_LAST_VALUE("pg_sequence_last_value"),
  SEQUENCE_PARAMETERS("pg_sequence_parameters"),
  HAS_ROLE("pg_has_role"),
  TABLE_PRIVILEGE("has_table_privilege"),
  COLUMN_PRIVILEGE("has_column_privilege"),
  ANY_COLUMN_PRIVILEGE("has_any_column_privilege"),
  SEQUENCE_PRIVILEGE("has_sequence_privilege"),
  SCHEMA_PRIVILEGE("has_schema_privilege"),
  DATABASE_PRIVILEGE("has_database_privilege"),
  FUNCTION_PRIVILEGE("has_function_privilege"),
  PARAMETER_PRIVILEGE("has_parameter_privilege"),
  TYPE_PRIVILEGE("has_type_privilege"),
  LANGUAGE_PRIVILEGE("has_language_privilege"),
  TABLESPACE_PRIVILEGE("has_tablespace_privilege"),
  SERVER_PRIVILEGE("has_server_privilege"),
  WRAPPER_PRIVILEGE("has_foreign_data_wrapper_privilege"),
  SETTINGS("pg_show_all_settings"),
  STATEMENTS("pg_stat_statements"),
  EXTENSION_VERSIONS("pg_available_extension_versions"),
  CURSORS("pg_cursor"),
  PREPARED_STATEMENTS("pg_prepared_statement"),
  ZONE_NAMES("pg_timezone_names"),
  ZONE_ABBREVIATIONS("pg_timezone_abbrevs");

  private final String sqlName;

  CatalogFunction(String sqlName) {
    this.sqlName = sqlName;
  }

  public List<Function> overloads() {
    return Functions.named(sqlName);
  }
}
