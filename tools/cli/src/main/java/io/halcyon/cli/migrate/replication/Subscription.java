package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.core.failure.SqlState;
import java.util.List;

/// A side's subscription to the other.
public record Subscription(Database database, String name) {
  /// PostgreSQL would log the connection string, password included, with the statement.
  private static final String WITHOUT_STATEMENT_TEXT =
      """
      set log_statement = none; set log_min_error_statement = panic;
      set log_min_duration_statement = -1; set log_min_duration_sample = -1;
      set log_transaction_sample_rate = 0; set pg_stat_statements.track_utility = off
      """;

  private static final String WITH_STATEMENT_TEXT =
      """
      reset log_statement; reset log_min_error_statement;
      reset log_min_duration_statement; reset log_min_duration_sample;
      reset log_transaction_sample_rate; reset pg_stat_statements.track_utility
      """;

  private String own() {
    return " where subname = " + Sql.literal(name);
  }

  /// `pg_subscription` also lists those of the server's other databases.
  private String ownHere() {
    return own()
        + " and subdbid = (select oid from pg_database where datname = current_database())";
  }

  boolean exists() {
    return database.hasRows("select 1 from pg_subscription" + ownHere());
  }

  void create(Address publisher, String options) {
    boolean unlogged = database.side() == Side.SOURCE && database.isSuperuser();
    if (unlogged) {
      database.execute(WITHOUT_STATEMENT_TEXT);
    }
    database.execute(
        "create subscription %s connection %s publication %s with (%s)"
            .formatted(name, Sql.literal(publisher.connectionString()), name, options));
    if (unlogged) {
      database.execute(WITH_STATEMENT_TEXT);
    }
  }

  /// Subscribes to a slot that exists, without a copy.
  void createOnSlot(Address publisher) {
    // From version 16, PostgreSQL applies changes as a table's owner, and stops if policies apply
    // to that role.
    boolean asSuperuser =
        database.side() == Side.SOURCE
            && database.hasRows(
                "select 1 from pg_class where relrowsecurity and relforcerowsecurity"
                    + " and current_setting('server_version_num')::int >= 160000 limit 1");
    create(
        publisher,
        "create_slot = false, copy_data = false" + (asSuperuser ? ", run_as_owner = true" : ""));
  }

  /// Checks that this side can log in to the publisher, and changes nothing.
  public void tryConnection(Address publisher) {
    try {
      database.withoutEffect(() ->
          create(
              publisher,
              "create_slot = false, enabled = false, slot_name = none, copy_data = false"));
    } catch (MigrationException e) {
      // The second is for a publisher that does not ask for the password.
      if (database.side() == Side.SOURCE
          && e.is(SqlState.INSUFFICIENT_PRIVILEGE, SqlState.PROHIBITED_SQL_STATEMENT_ATTEMPTED)) {
        throw new MigrationException(
            ("PostgreSQL cannot follow Halcyon as the role %s: %s. A rollback needs a superuser, or"
                    + " pg_create_subscription and a cluster with TLS; to do without one, add"
                    + " --without-rollback")
                .formatted(database.address().user(), e.reason()));
      }
      throw new MigrationException(
          "%s cannot subscribe to %s: %s. If it needs another address, give --%s-from-%s"
              .formatted(
                  database.side().product(),
                  publisher,
                  e.reason(),
                  publisher.side().key(),
                  database.side().key()));
    }
  }

  void alter(String change) {
    database.execute("alter subscription %s %s".formatted(name, change));
  }

  /// Drops it if it exists. The publisher need not answer, and keeps its slot.
  void drop() {
    if (exists()) {
      alter("disable");
      alter("set (slot_name = none)");
      database.execute("drop subscription " + name);
    }
  }

  /// Returns why it applies nothing; empty if no reason is known.
  public String problem() {
    boolean halcyon = database.side() == Side.TARGET;
    List<Fields> rows =
        database.query(
            halcyon
                ? "select state <> 'disabled', concat_ws(' ', error, error_table, error_key)"
                    + " from halcyon_subscriptions"
                    + own()
                : "select subenabled, case when not exists (select from pg_stat_subscription w"
                    + " where w.subid = s.oid and w.pid is not null) then"
                    + " 'its worker is not running; see the log of PostgreSQL' end"
                    + " from pg_subscription s"
                    + ownHere());
    if (rows.isEmpty()) {
      return "the subscription %s is missing".formatted(name);
    }
    return rows.getFirst().flag(0)
        ? rows.getFirst().text(1)
        : "the subscription %s is disabled".formatted(name);
  }

  /// Returns whether Halcyon's subscription needs a user's help to go on.
  boolean isStopped() {
    return !database.hasRows(
        "select 1 from halcyon_subscriptions"
            + own()
            + " and state not in ('stopped', 'disabled')");
  }

  /// Returns the OIDs of its tables in the states that the condition selects.
  List<String> tablesWhere(String condition) {
    return database.texts(
        "select srrelid from pg_subscription_rel r join pg_subscription s on s.oid = r.srsubid"
            + own()
            + " and "
            + condition);
  }

  /// The progress of the initial copy.
  public record Copy(long tables, long tablesCopied, long rows, long rowsEstimated) {}

  /// Returns the progress of Halcyon's subscription, without the heartbeat's table.
  public Copy copy() {
    Fields row =
        database.row(
            """
            select count(*), count(*) filter (where state in ('copied', 'ready')),
                   sum(rows_copied), sum(greatest(rows_estimated, rows_copied))
            from halcyon_subscription_tables %s and schemaname <> 'halcyon_migration'
            """
                .formatted(own()));
    return new Copy(row.number(0), row.number(1), row.number(2), row.number(3));
  }
}
