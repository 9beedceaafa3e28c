package io.halcyon.sql.settings;

import java.util.Locale;

/// The `short_desc` of `pg_settings`. Monitoring tools fail on a NULL there. Stateless.
public final class SettingDescriptions {
  private static final String DEFAULT_ONLY = "Only the default is accepted.";

  private SettingDescriptions() {}

  public static String of(String name) {
    if (SettingValues.isIgnored(name) && !SystemSettingRules.isOfRouter(name)) {
      return "Has no effect.";
    }
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "application_name" -> "Names the client in pg_stat_activity.";
      case "backslash_quote", "block_size", "data_directory_mode", "default_table_access_method" ->
          "Kept for compatibility with PostgreSQL.";
      case "bytea_output" -> "Text format of bytea values.";
      case "check_function_bodies" -> "Whether CREATE FUNCTION validates the body.";
      case "client_encoding" -> "Encoding of the client's text.";
      case "client_min_messages" -> "Lowest severity of notices that the client receives.";
      case "datestyle" -> "Output format and field order of dates.";
      case "default_key_blocks" -> "Whether new tables have key blocks.";
      case "default_table_placement" -> "Placement of new tables: auto, colocated or spread.";
      case "default_tablespace" -> "Tablespace of new tables.";
      case "default_text_search_config" -> "Text search configuration used when none is named.";
      case "default_transaction_deferrable" -> "Whether new transactions are DEFERRABLE.";
      case "default_transaction_isolation" -> "Isolation level of new transactions.";
      case "default_transaction_read_only" -> "Whether new transactions are read-only.";
      case "extra_float_digits" -> "Precision of floating-point output.";
      case "idle_in_transaction_session_timeout" ->
          "Ends a session that idles this long in a transaction.";
      case "in_hot_standby" -> "Always off: every router accepts writes.";
      case "integer_datetimes" -> "Always on: times are stored as integers.";
      case "intervalstyle" -> "Output format of intervals.";
      case "is_superuser" -> "Whether the current role is a superuser.";
      case "job_rows_per_second" -> "Rate limit of schema change jobs; 0 for none.";
      case "lc_collate", "lc_ctype" -> "Locale of the database.";
      case "lc_messages" -> "Any locale is accepted and acts as C.";
      case "lc_monetary", "lc_numeric", "lc_time" ->
          "Format templates that need a locale other than C are refused.";
      case "max_replication_slots", "max_wal_senders" ->
          "Replication slots of the cluster, at most.";
      case "wal_level" -> "Always logical: changes are decoded from the MVCC history.";
      case "wal_sender_timeout" -> "Ends a replication stream whose client is silent this long.";
      case "lock_timeout" -> "Fails a statement that waits this long for a lock.";
      case "max_connections" -> "Limit of connections to this router over this protocol.";
      case "max_identifier_length" -> "Longest name, in bytes.";
      case "max_index_keys" -> "Most columns in one index.";
      case "max_prepared_transactions" -> "Always 0: PREPARE TRANSACTION is not supported.";
      case "password_encryption" -> "How passwords are hashed.";
      case "pg_trgm.similarity_threshold" -> "Least similarity at which the % operator is true.";
      case SystemSettingRules.SLOW_STATEMENT -> "Routers log statements that run this long.";
      case "quote_all_identifiers" -> "Whether quote_ident and format quote every name.";
      case "role" -> "Role whose privileges apply.";
      case "row_security" -> "If off, a statement that policies would filter fails.";
      case "search_path" -> "Schemas in which unqualified names are looked up.";
      case "server_encoding" -> "Encoding of stored text.";
      case "server_version", "server_version_num" -> "The PostgreSQL version that Halcyon matches.";
      case "session_authorization" -> "User of the session.";
      case "session_replication_role" -> "With replica, triggers and foreign keys do not fire.";
      case "statement_timeout" -> "Cancels a statement that runs this long.";
      case "temp_file_limit" -> "Limits the size of temporary files.";
      case "timezone" -> "Time zone in which timestamps are read and shown.";
      case "transaction_deferrable" -> "Whether this transaction is DEFERRABLE.";
      case "transaction_isolation" -> "Isolation level of this transaction.";
      case "transaction_read_only" -> "Whether this transaction is read-only.";

      case "default_with_oids", "standard_conforming_strings", "transaction_timeout" ->
          DEFAULT_ONLY;
      case String other when SettingValues.acceptsOnlyDefault(other) -> DEFAULT_ONLY;
      case String other when other.matches("(hnsw|ivfflat)\\..*") ->
          "Trades speed for recall in vector index scans.";
      case String other when AuditSettings.isName(other) -> "Selects what the audit log records.";
      default -> "Described in Halcyon's manual.";
    };
  }
}
