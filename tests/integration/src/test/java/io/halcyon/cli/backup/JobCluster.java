package io.halcyon.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.backup.KeyRange;
import io.halcyon.backup.parts.TokenExports;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.PrometheusText;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.destination.DestinationsConfig;
import io.halcyon.router.sql.SqlConfig;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A cluster of one node whose routers share destinations.
final class JobCluster implements AutoCloseable {
  private static final Duration JOB_LEASE = Duration.ofSeconds(6);

  private final EmbeddedCluster cluster;
  private final DestinationsConfig destinations;
  private final List<ExtraRouter> extras = new ArrayList<>();

  JobCluster(int shards, DestinationsConfig destinations) throws IOException {
    this.destinations = destinations;
    this.cluster =
        Halcyon.cluster(1)
            .shards(shards)
            .spreadTables()
            .nodeSettings(config -> config.withLabels(Map.of("region", "eu")))
            .routerSettings(this::configured)
            .start();
  }

  private RouterConfig configured(RouterConfig config) {
    SqlConfig sql = config.sql();
    return config
        .withDestinations(destinations)
        .withSql(
            new SqlConfig(
                sql.sessionsMax(),
                sql.statementBytesMax(),
                sql.memoryBytesMax(),
                sql.spillDirectory(),
                sql.spillBytesMax(),
                sql.catalogLease(),
                JOB_LEASE,
                sql.statistics(),
                sql.defaultIsolation(),
                sql.spread(),
                sql.replication()));
  }

  /// A router whose connections to the nodes can be cut. To the others it is then dead, but it goes
  /// on with whatever needs no node.
  static final class ExtraRouter {
    private final Set<Channel> sockets = ConcurrentHashMap.newKeySet();
    private final Router router;
    private volatile boolean cut;

    private ExtraRouter(RouterConfig config) throws IOException {
      router = Router.start(config, SystemClock.INSTANCE, this::socket);
    }

    private NioSocketChannel socket() {
      var socket =
          new NioSocketChannel() {
            @Override
            protected boolean doConnect(SocketAddress remote, SocketAddress local) throws Exception {
              sockets.add(this);
              if (cut) {
                throw new ConnectException("cut");
              }
              return super.doConnect(remote, local);
            }
          };
      var _ = socket.closeFuture().addListener(_ -> sockets.remove(socket));
      return socket;
    }

    Router router() {
      return router;
    }

    void cut() {
      cut = true;
      sockets.forEach(socket -> socket.close().syncUninterruptibly());
    }

    void heal() {
      cut = false;
      Eventually.holds("the router to be ready", router::ready);
    }
  }

  ExtraRouter addRouter() throws IOException {
    var extra =
        new ExtraRouter(
            configured(RouterConfig.DEFAULT)
                .withContacts(Lists.map(cluster.ports().nodes(), node -> "127.0.0.1:" + node.rpc()))
                .withListen(new ListenConfig("127.0.0.1", 0, 0, 0)));
    extras.add(extra);
    Eventually.holds("the router to be ready", extra.router::ready);
    awaitRouters(1 + extras.size());
    return extra;
  }

  void awaitRouters(int count) {
    Eventually.isEqualTo(
        "the routers", () -> cluster.admin().clusterWithRouters().getRouters().getRoutersCount(), count);
  }

  EmbeddedCluster embedded() {
    return cluster;
  }

  /// Returns a counter of each router, the cluster's own first.
  List<Double> counters(String name) throws IOException, InterruptedException {
    List<Double> values = new ArrayList<>();
    values.add(PrometheusText.of(cluster.routerHttpAddress()).value(name));
    for (ExtraRouter extra : extras) {
      values.add(PrometheusText.of(extra.router.httpAddress()).value(name));
    }
    return values;
  }

  /// Returns the first value of the last statement; empty if there is none.
  String sql(String... statements) throws SQLException {
    return sqlAt(cluster.routerPostgresAddress(), "halcyon", statements);
  }

  String sqlIn(String database, String... statements) throws SQLException {
    return sqlAt(cluster.routerPostgresAddress(), database, statements);
  }

  static String sqlAt(String address, String database, String... statements) throws SQLException {
    try (Connection connection = Jdbc.connectToDatabase(address, database);
        Statement statement = connection.createStatement()) {
      String value = "";
      for (String each : statements) {
        ResultSet rows = statement.execute(each) ? statement.getResultSet() : null;
        value = rows != null && rows.next() ? Objects.toString(rows.getString(1), "") : "";
      }
      return value;
    }
  }

  /// Creates a table of rows of about a kilobyte.
  void fill(String table, int rows) throws SQLException {
    var _ =
        sql(
            "CREATE TABLE %s (id int PRIMARY KEY, v text)".formatted(table),
            "INSERT INTO %s SELECT g, repeat(md5(g::text), 30) FROM generate_series(1, %d) g".formatted(table, rows));
  }

  String digest(String table) throws SQLException {
    return sql("SELECT count(*) || md5(string_agg(t::text, '' ORDER BY id)) FROM %s t".formatted(table));
  }

  String job(String id, String column) throws SQLException {
    return sql("SELECT %s FROM halcyon_jobs WHERE job_id = %s".formatted(column, id));
  }

  void await(String id, String status) throws SQLException {
    String found =
        Eventually.matches(
            "job " + id + " to end",
            Duration.ofMinutes(4),
            () -> job(id, "CASE WHEN finished IS NOT NULL THEN status || ' ' || coalesce(error, '') END"),
            ended -> !ended.isEmpty());
    assertThat(found).startsWith(status);
  }

  void awaitThat(String id, String condition) throws SQLException {
    Eventually.matches(
        "job " + id + " to have " + condition,
        () -> job(id, "concat_ws(' ', (%s)::text, status, error)".formatted(condition)),
        state -> state.startsWith("true"));
  }

  /// Returns a timestamp above all acknowledged writes.
  long now() {
    try (var connection = new BackupConnection(cluster.endpoints(), Duration.ofMinutes(1))) {
      return connection.begin(BeginExportRequest.getDefaultInstance()).getAtTimestamp();
    }
  }

  List<String> protections() {
    return Lists.map(
        cluster.admin().cluster().getState().getHistory().getProtectionsList(), HistoryProtection::getName);
  }

  /// Returns the values that a range of stored keys has now.
  List<byte[]> stored(KeyRange range) throws IOException, InterruptedException {
    List<byte[]> values = Collections.synchronizedList(new ArrayList<>());
    try (var connection = new BackupConnection(cluster.endpoints(), Duration.ofMinutes(1))) {
      BeginExportResponse now = connection.begin(BeginExportRequest.getDefaultInstance());
      new TokenExports(connection)
          .forEachPage(
              now,
              TokenExports.request(range, now.getAtTimestamp()).build(),
              page -> {
                for (var record = new RecordReader(page.records()); record.next(); ) {
                  values.add(record.value());
                }
              });
    }
    return values;
  }

  List<byte[]> stored(CatalogIndex index, int group) throws IOException, InterruptedException {
    byte[] prefix = index.keyIn(group).toBytes();
    return stored(new KeyRange(prefix, Objects.requireNonNull(StoredKey.prefixEnd(prefix))));
  }

  @Override
  public void close() {
    extras.forEach(extra -> extra.router.close());
    cluster.close();
  }
}
