package io.halcyon.verify.database;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Scan;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.Transaction;
import io.halcyon.client.TransactionOptions;
import io.halcyon.client.Write;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.Endpoints;
import io.halcyon.verify.database.SqlPairs.Lookup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A Halcyon cluster, through the Java client: all keys below a prefix. Each router is the first
/// choice of one connection; every connection knows all routers and fails over.
public final class ClientDatabase implements Database {
  /// The checkers assume this level, whatever the cluster's default is.
  static final SqlOptions SERIALIZABLE =
      SqlOptions.DEFAULT.with("default_transaction_isolation", "serializable");

  private static final int ERASED_AT_A_TIME = 500;
  private static final String PROBE = "probe";

  private final List<HalcyonClient> connections = new ArrayList<>();
  private final String prefix;
  private final String source;
  private final TableLayout layout;
  private final SqlOptions options;
  private final @Nullable BalancedClients balancedClients;
  private final Set<SqlSchema> schemas = ConcurrentHashMap.newKeySet();

  /// Connects in the background.
  ///
  /// @param prefix of all keys
  /// @param timeout of each call, retries included
  /// @throws IllegalArgumentException if an address or the timeout is wrong
  public ClientDatabase(Endpoints routers, String prefix, Duration timeout) {
    this(routers, prefix, timeout, TableLayout.DEFAULT, "", null);
  }

  /// @param source the connection string by which the routers reach the cluster's own PostgreSQL
  ///   ports; only {@link #publishingSession} needs it
  /// @param loadBalancer one address in front of all routers, through which half of the [Streams]
  ///   connect; null if there is none
  public ClientDatabase(
      Endpoints routers,
      String prefix,
      Duration timeout,
      TableLayout layout,
      String source,
      @Nullable Endpoints loadBalancer) {
    this.balancedClients = loadBalancer == null ? null : new BalancedClients(loadBalancer, timeout);
    this.source = source;
    this.layout = layout;
    this.prefix = prefix;
    this.options = SERIALIZABLE.withStatementTimeout(timeout);
    for (int i = 0; i < routers.addresses().size(); i++) {
      List<String> addresses = new ArrayList<>(routers.addresses());
      Collections.rotate(addresses, -i);
      connections.add(
          HalcyonClient.builder().routers(routers.at(addresses)).timeout(timeout).build());
    }
  }

  @Override
  public Session session(int number) {
    HalcyonClient client = connections.get(number % connections.size());
    return new ClientSession(client, prefix, sharedSchema(), () -> streams(client));
  }

  private Streams streams(HalcyonClient client) {
    String name = prefix + "streamed";
    SqlSchema schema = SqlSchema.of(name, layout);
    // With a deadline, so that a frozen router does not stop the workload.
    Session rows = rows(client, client.sql(), name, schema, Lookup.BY_KEY);
    return new ClientStreams(client, name + "/", schema, rows, balancedClients);
  }

  @Override
  public Session sqlSession(int number) {
    return rows(number, prefix, sharedSchema(), Lookup.BY_KEY);
  }

  /// Returns the schema of the workloads that need none of their own.
  private SqlSchema sharedSchema() {
    return SqlSchema.of(prefix, layout).mixing();
  }

  @Override
  public Session reshapedSession(int number) {
    return rows(number, prefix + "reshaped", Lookup.BY_KEY);
  }

  @Override
  public Session pinnedSession(int number) {
    String name = prefix + "pinned";
    return rows(number, name, SqlSchema.of(name, layout).pinning(), Lookup.BY_KEY);
  }

  @Override
  public Session scanningSession(int number) {
    return rows(number, prefix + "scanned", Lookup.BY_SCAN);
  }

  @Override
  public Session shadowedSession(int number) {
    return rows(number, prefix + "shadowed", Lookup.BY_KEY);
  }

  @Override
  public Session publishingSession(int number) {
    if (source.isBlank()) {
      throw new IllegalStateException("a subscription needs the cluster's connection string");
    }
    String name = prefix + "published";
    return rows(number, name, SqlSchema.of(name, layout).publishedAt(source), Lookup.BY_KEY);
  }

  private Session rows(int number, String name, Lookup lookup) {
    return rows(number, name, SqlSchema.of(name, layout), lookup);
  }

  private Session rows(int number, String name, SqlSchema schema, Lookup lookup) {
    HalcyonClient client = connections.get(number % connections.size());
    return rows(client, client.sql().withoutDeadline(), name, schema, lookup);
  }

  private Session rows(
      HalcyonClient client, SqlClient sql, String name, SqlSchema schema, Lookup lookup) {
    schemas.add(schema);
    return new SqlPairs(
        sql.with(options),
        schema,
        lookup,
        under -> FeedFollower.ofRows(client, name, schema, under));
  }

  @Override
  public boolean servesTransactions() {
    try (Transaction txn = connections.getFirst().begin(TransactionOptions.DEFAULT)) {
      txn.get(prefix + PROBE);
      txn.commit();
      return true;
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.Unsupported) {
        return false;
      }
      throw e;
    }
  }

  /// Deletes every key below the prefix, and the tables.
  ///
  /// @return how many keys there were
  public long erase() {
    HalcyonClient client = connections.getFirst();
    schemas.stream()
        .filter(schema -> schema.source() != null)
        .forEach(schema -> new SqlLedger(client.sql().withoutDeadline(), schema).remove());
    schemas.forEach(schema ->
        schema.removal().forEach(statement -> client.sql().withoutDeadline().update(statement)));
    long erased = 0;
    List<Write> batch = new ArrayList<>();
    for (Entry entry : client.scan(Scan.prefix(prefix).keysOnly())) {
      batch.add(Write.delete(entry.key()));
      erased++;
      if (batch.size() == ERASED_AT_A_TIME) {
        client.batch(batch);
        batch.clear();
      }
    }
    if (!batch.isEmpty()) {
      client.batch(batch);
    }
    return erased;
  }

  @Override
  public void close() {
    connections.forEach(HalcyonClient::close);
    if (balancedClients != null) {
      balancedClients.close();
    }
  }
}
