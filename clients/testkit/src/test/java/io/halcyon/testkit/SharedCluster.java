package io.halcyon.testkit;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.commons.support.AnnotationSupport;

/// Gives a test class a database of its own in a cluster that the classes of one JVM share.
///
/// ```java
/// @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.ofNodes(3);
/// ```
///
/// There is one cluster for each number of nodes, with three shards and default settings. A class
/// that injects faults, changes cluster-wide state or reads cluster-wide metrics starts its own
/// cluster, so this class exposes neither the nodes nor the router.
///
/// Not thread-safe: the classes of one JVM run one after another.
public final class SharedCluster implements BeforeAllCallback, AfterAllCallback {
  private static final int SHARDS = 3;
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final int nodes;
  private final boolean spreadsTables;
  private @Nullable EmbeddedCluster cluster;
  private String database = "";

  private SharedCluster(int nodes, boolean spreadsTables) {
    this.spreadsTables = spreadsTables;
    this.nodes = nodes;
  }

  public static SharedCluster ofNodes(int nodes) {
    return new SharedCluster(nodes, false);
  }

  /// Spreads the rows of the database's tables over all shards, as [ClusterBuilder#spreadTables]
  /// does. Without it, a class's tables are on one shard.
  public SharedCluster spreadTables() {
    return new SharedCluster(nodes, true);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    if (isTopLevel(context)) {
      cluster = Pool.of(context).get(nodes);
      database = context.getRequiredTestClass().getSimpleName().toLowerCase(Locale.ROOT);
      administer("CREATE DATABASE " + database);
      if (spreadsTables) {
        administer(
            "ALTER DATABASE %1$s SET default_table_placement = spread; ALTER DATABASE %1$s SET default_key_blocks = off"
                .formatted(database));
      }
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (isTopLevel(context) && cluster != null) {
      administer("DROP DATABASE " + database + " WITH (FORCE)");
      cluster = null;
    }
  }

  /// Returns the name of the class's database.
  public String database() {
    return database;
  }

  /// Returns a client of the class's database.
  public SqlClient sql() {
    return cluster().client().sql().with(SqlOptions.DEFAULT.in(database));
  }

  /// Returns the JDBC URL of the class's database. Further options follow after `&`.
  public String jdbcUrl(String user) {
    return Jdbc.databaseUrl(routerPostgresAddress(), database, "user=" + user);
  }

  /// Connects to the class's database, with options as in [Jdbc].
  public Connection connect(String... options) throws SQLException {
    return Jdbc.connectToDatabase(routerPostgresAddress(), database, options);
  }

  public String routerAddress() {
    return cluster().routerAddress();
  }

  public String routerPostgresAddress() {
    return cluster().routerPostgresAddress();
  }

  private void administer(String statement) {
    cluster().client().withTimeout(TIMEOUT).sql().update(statement);
  }

  private EmbeddedCluster cluster() {
    return Objects.requireNonNull(cluster, "register the extension in a static field");
  }

  private static boolean isTopLevel(ExtensionContext context) {
    return context.getEnclosingTestClasses().isEmpty();
  }

  /// Stops the shared clusters before a class that does not use them, so that their heartbeats,
  /// heap and log lines do not disturb it. A module that has such classes registers it globally.
  public static final class StopWhenUnused implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
      if (isTopLevel(context)
          && AnnotationSupport.findAnnotatedFields(
                  context.getRequiredTestClass(),
                  RegisterExtension.class,
                  field -> field.getType() == SharedCluster.class)
              .isEmpty()) {
        Pool.of(context).close();
      }
    }
  }

  /// The running clusters, by number of nodes. JUnit closes the pool after the JVM's last class.
  private static final class Pool implements AutoCloseable {
    private final Map<Integer, EmbeddedCluster> running = new HashMap<>();

    /// Not in the root context's store: Surefire's forks create a root context for each class.
    static Pool of(ExtensionContext context) {
      return context
          .getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(SharedCluster.class))
          .computeIfAbsent(Pool.class, _ -> new Pool(), Pool.class);
    }

    EmbeddedCluster get(int nodes) {
      return running.computeIfAbsent(nodes, Pool::start);
    }

    private static EmbeddedCluster start(int nodes) {
      try {
        return Halcyon.cluster(nodes).shards(SHARDS).readyWithin(TIMEOUT).start();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() {
      running.values().forEach(EmbeddedCluster::close);
      running.clear();
    }
  }
}
