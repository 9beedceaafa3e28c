package io.halcyon.sql.system;

import java.util.List;

/// The system tables about what there is nothing of here, but which clients ask for. Stateless.
final class PgEmpty {
  private static final List<String> NAMES =
      List.of(
          "pg_catalog.pg_amop",
          "pg_catalog.pg_amproc",
          "pg_catalog.pg_conversion",
          "pg_catalog.pg_event_trigger",
          "pg_catalog.pg_foreign_data_wrapper",
          "pg_catalog.pg_foreign_server",
          "pg_catalog.pg_foreign_table",
          "pg_catalog.pg_inherits",
          "pg_catalog.pg_init_privs",
          "pg_catalog.pg_largeobject_metadata",
          "pg_catalog.pg_opclass",
          "pg_catalog.pg_opfamily",
          "pg_catalog.pg_parameter_acl",
          "pg_catalog.pg_partitioned_table",
          "pg_catalog.pg_prepared_xacts",
          "pg_catalog.pg_publication",
          "pg_catalog.pg_publication_namespace",
          "pg_catalog.pg_publication_rel",
          "pg_catalog.pg_publication_tables",
          "pg_catalog.pg_replication_slots",
          "pg_catalog.pg_rules",
          "pg_catalog.pg_seclabel",
          "pg_catalog.pg_seclabels",
          "pg_catalog.pg_shseclabel",
          "pg_catalog.pg_stat_replication",
          "pg_catalog.pg_statistic_ext",
          "pg_catalog.pg_subscription",
          "pg_catalog.pg_transform",
          "pg_catalog.pg_ts_dict",
          "pg_catalog.pg_ts_parser",
          "pg_catalog.pg_ts_template",
          "pg_catalog.pg_user_mappings",
          "information_schema.column_column_usage",
          "information_schema.triggered_update_columns");

  private PgEmpty() {}

  static List<SystemTable> tables() {
    return NAMES.stream().map(name -> SystemTable.of(name, (_, _, _) -> {})).toList();
  }
}
