package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.sql.pgcatalog.SystemTable;
import java.util.List;

/// The system tables that are always empty: Halcyon lacks their features, but clients query them.
/// Stateless.
final class PgEmpty {
  private static final List<String> NAMES =
      List.of(
          "pg_catalog.pg_amproc",
          "pg_catalog.pg_event_trigger",
          "pg_catalog.pg_foreign_data_wrapper",
          "pg_catalog.pg_foreign_server",
          "pg_catalog.pg_foreign_table",
          "pg_catalog.pg_largeobject_metadata",
          "pg_catalog.pg_parameter_acl",
          "pg_catalog.pg_prepared_xacts",
          "pg_catalog.pg_rules",
          "pg_catalog.pg_statistic_ext",
          "pg_catalog.pg_transform",
          "pg_catalog.pg_user_mappings",
          "pg_catalog.pg_user_mapping",
          "pg_catalog.pg_largeobject",
          "pg_catalog.pg_replication_origin",
          "pg_catalog.pg_replication_origin_status",
          "pg_catalog.pg_stat_replication_slots",
          "pg_catalog.pg_stat_wal_receiver",
          "pg_catalog.pg_stat_progress_basebackup",
          "pg_catalog.pg_stat_progress_cluster",
          "pg_catalog.pg_stat_progress_vacuum",
          "pg_catalog.pg_stat_slru",
          "pg_catalog.pg_stat_sys_indexes",
          "pg_catalog.pg_stat_sys_tables",
          "pg_catalog.pg_stat_user_functions",
          "pg_catalog.pg_statio_sys_indexes",
          "pg_catalog.pg_statio_sys_sequences",
          "pg_catalog.pg_statio_sys_tables",
          "pg_catalog.pg_stats_ext",
          "pg_catalog.pg_stats_ext_exprs",
          "information_schema.column_options",
          "information_schema.foreign_data_wrapper_options",
          "information_schema.foreign_data_wrappers",
          "information_schema.foreign_server_options",
          "information_schema.foreign_servers",
          "information_schema.foreign_table_options",
          "information_schema.foreign_tables",
          "information_schema.routine_column_usage",
          "information_schema.routine_routine_usage",
          "information_schema.routine_table_usage",
          "information_schema.transforms",
          "information_schema.user_mapping_options",
          "information_schema.user_mappings");

  private PgEmpty() {}

  static List<SystemTable> tables() {
    return NAMES.stream().map(name -> SystemTable.of(name, (_, _, _) -> {})).toList();
  }
}
