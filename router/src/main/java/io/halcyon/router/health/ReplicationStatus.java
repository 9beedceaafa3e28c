package io.halcyon.router.health;

import java.util.List;
import java.util.Map;

/// The subscriptions and replication slots of the whole cluster, as the system views show them.
public record ReplicationStatus(List<Subscription> subscriptions, List<Slot> slots) {
  public static final ReplicationStatus NONE = new ReplicationStatus(List.of(), List.of());

  /// The column names are the console's. Only `doctor` adds the error's text, which can quote a
  /// row.
  public static final String SUBSCRIPTION_COLUMNS =
      """
      subname::text AS name, datname::text AS database, state, lag_seconds AS "lagSeconds", tables,
      tables_copied AS "tablesCopied", transactions, error_code AS "errorCode", error_table AS "errorTable"
      """;

  /// An LSN counts time: 2^20 is a millisecond.
  public static final String SLOT_COLUMNS =
      """
      slot_name::text AS name, database::text AS database, active, wal_status AS status,
      pg_wal_lsn_diff(pg_current_wal_lsn(), confirmed_flush_lsn)::float8 / 1048576000 AS "lagSeconds",
      safe_wal_size::float8 / 1048576000 AS "secondsLeft"
      """;

  /// @param lagSeconds 0 until it follows its source
  /// @param error empty if there is none
  public record Subscription(
      String name, String database, String state, double lagSeconds, String error) {
    /// Returns whether an error has stopped it, or disabled it by `disable_on_error`.
    public boolean isStopped() {
      return state.equals("stopped") || (isDisabled() && !error.isEmpty());
    }

    public boolean isRetrying() {
      return state.equals("retrying");
    }

    public boolean isDisabled() {
      return state.equals("disabled");
    }
  }

  /// @param lagSeconds the age of its position, which is also how much history it holds
  public record Slot(String name, boolean active, boolean lost, double lagSeconds) {}

  /// Blocks.
  public static ReplicationStatus read(SqlCheck.Queries queries) {
    String subscriptions =
        "SELECT "
            + SUBSCRIPTION_COLUMNS
            + ", error FROM pg_catalog.halcyon_subscriptions ORDER BY 2, 1";
    String slots = "SELECT " + SLOT_COLUMNS + " FROM pg_catalog.pg_replication_slots ORDER BY 1";
    return new ReplicationStatus(
        queries.run(subscriptions).stream().map(ReplicationStatus::subscription).toList(),
        queries.run(slots).stream().map(ReplicationStatus::slot).toList());
  }

  private static Subscription subscription(Map<String, String> row) {
    return new Subscription(
        row.getOrDefault("name", ""),
        row.getOrDefault("database", ""),
        row.getOrDefault("state", ""),
        lag(row),
        row.getOrDefault("error", row.getOrDefault("errorCode", "")));
  }

  private static Slot slot(Map<String, String> row) {
    return new Slot(
        row.getOrDefault("name", ""),
        Boolean.parseBoolean(row.get("active")),
        "lost".equals(row.get("status")),
        lag(row));
  }

  private static double lag(Map<String, String> row) {
    return Math.max(0, Double.parseDouble(row.getOrDefault("lagSeconds", "0")));
  }
}
