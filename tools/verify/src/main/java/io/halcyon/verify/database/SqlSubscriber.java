package io.halcyon.verify.database;

import static io.halcyon.verify.database.SqlFailures.translated;

import io.halcyon.checker.workloads.LedgerState;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlRow;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// A subscriber of a {@link SqlLedger} in another database of the same cluster, so that each fault
/// affects both ends. The database, the subscription and its slot have the same name.
final class SqlSubscriber implements Ledger.Subscriber {
  /// The error of a transaction whose snapshot an erasure has removed. The next attempt succeeds.
  private static final String SNAPSHOT_TOO_OLD = SqlState.INVALID_PARAMETER_VALUE;

  private final SqlClient publisher;
  private final SqlClient subscriber;
  private final SqlSchema schema;
  private final int number;
  private final String name;

  SqlSubscriber(SqlClient publisher, SqlSchema schema, int number) {
    this.publisher = publisher;
    this.schema = schema;
    this.number = number;
    this.name = schema.name() + "_" + number;
    this.subscriber =
        publisher.with(
            ClientDatabase.SERIALIZABLE.in(name).withStatementTimeout(Duration.ofMinutes(1)));
  }

  @Override
  public void create() {
    setUp(() -> {
      if (!exists()) {
        publisher.update("CREATE DATABASE " + name);
      }
      SqlLedger.createTables(subscriber, schema);
    });
  }

  boolean exists() {
    return !publisher.query("SELECT 1 FROM pg_database WHERE datname = $1", name).isEmpty();
  }

  @Override
  public void subscribe() {
    String source = "dbname=halcyon " + Objects.requireNonNull(schema.source());
    setUp(() ->
        subscriber.update(
            "CREATE SUBSCRIPTION %s CONNECTION '%s' PUBLICATION %s"
                .formatted(name, source.replace("'", "''"), schema.name())));
  }

  private void setUp(Runnable statements) {
    if (number == 1) {
      SqlLedger.setUp(statements);
    } else {
      duringFaults(statements);
    }
  }

  /// A fault can fail these statements in many ways, since they connect to the cluster themselves.
  private static void duringFaults(Runnable statements) {
    try {
      statements.run();
    } catch (SqlException e) {
      throw new HalcyonException(new Failure.Unavailable(e.text()), e);
    }
  }

  @Override
  public boolean isReady() {
    String unready =
        "SELECT 1 FROM halcyon_subscription_tables WHERE subname = $1 AND state <> 'ready'";
    return hasApplied("0/1") && translated(() -> publisher.query(unready, name)).isEmpty();
  }

  @Override
  public boolean hasApplied(String position) {
    String columns =
        "state, error_code, error, coalesce(applied_lsn >= '%s', false)".formatted(position);
    SqlRow status = translated(() -> status(columns)).getFirst();
    if ("stopped".equals(status.getString(0))
        && !SNAPSHOT_TOO_OLD.equals(status.getString(1))
        && !hasLostSlot()) {
      throw new WrongAnswerException("the subscription has stopped: " + status.getString(2));
    }
    return status.getBoolean(3);
  }

  private List<SqlRow> status(String columns) {
    return publisher.query(
        "SELECT " + columns + " FROM halcyon_subscriptions WHERE subname = $1", name);
  }

  @Override
  public boolean hasLostSlot() {
    String lost = "SELECT 1 FROM pg_replication_slots WHERE slot_name = $1 AND wal_status = 'lost'";
    return !translated(() -> publisher.query(lost, name)).isEmpty();
  }

  @Override
  public LedgerState state() {
    return SqlLedger.stateOf(subscriber, schema);
  }

  @Override
  public void unsubscribe() {
    duringFaults(() -> {
      subscriber.update("DROP SUBSCRIPTION IF EXISTS " + name);
      // An interrupted CREATE SUBSCRIPTION leaves its slot.
      publisher.update(
          "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = $1",
          name);
    });
  }

  void remove() {
    unsubscribe();
    publisher.update("DROP DATABASE " + name + " WITH (FORCE)");
  }
}
