package io.halcyon.chaos.run;

import static io.halcyon.chaos.cluster.ServerId.node;
import static io.halcyon.chaos.cluster.ServerId.router;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.LinkFaults;
import io.halcyon.chaos.cluster.LocalCluster;
import io.halcyon.chaos.cluster.LocalSpec;
import io.halcyon.chaos.cluster.Network;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.testkit.FileSearch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three regions in network namespaces, 30 ms apart (docs/operate/regions.md). Prints latencies and
/// outages. Asserts that no acknowledged row is lost and that pinned rows stay in their region.
@Tag("manual")
class ThreeRegionsIT {
  private static final Duration ONE_WAY = Duration.ofMillis(15);
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration OUTAGE = Duration.ofSeconds(10);
  private static final int SAMPLES = 40;
  private static final List<String> TABLES = List.of("pinned", "unpinned");

  /// The first three nodes found the cluster. A pinned table needs three nodes in its region.
  private static final Map<String, List<ServerId>> REGIONS =
      new TreeMap<>(
          Map.of(
              "eu",
              List.of(node(1), node(4), node(5), router(1)),
              "us",
              List.of(node(2), router(2)),
              "ap",
              List.of(node(3))));

  private final AtomicInteger ids = new AtomicInteger();
  private final Map<String, Set<Long>> acknowledged = new ConcurrentHashMap<>();

  @Test
  void pinnedRowsStayInTheirRegionAndTheOthersSurviveItsLoss() {
    assertThat(Backend.NETNS.obstacle()).as("what this test needs of the machine").isEmpty();
    LocalSpec spec =
        new LocalSpec(
            Backend.NETNS,
            5,
            2,
            1,
            ThisBuild.FILES.resolve("regions-" + ProcessHandle.current().pid()),
            ThisBuild.launch(),
            LocalSpec.IMAGE,
            Optional.empty());
    try (LocalCluster cluster = new LocalCluster(spec, spec.launch(), 3, ThreeRegionsIT::labels)) {
      cluster.servers().forEach(cluster::start);
      cluster.awaitReady(PATIENCE);
      try (HalcyonClient eu = HalcyonClient.connect(cluster.address(router(1)));
          HalcyonClient us = HalcyonClient.connect(cluster.address(router(2)))) {
        createTables(eu.sql());
        separateRegions(cluster);
        latencies(cluster, eu.sql(), us.sql());
        lose(cluster, "ap", us.sql());
        lose(cluster, "eu", us.sql());
        for (String table : TABLES) {
          assertThat(us.sql().query("SELECT id FROM " + table))
              .extracting(row -> row.getLong(0))
              .containsAll(rowsOf(table));
          print("%s: all %d acknowledged rows are there".formatted(table, rowsOf(table).size()));
        }
      }
      assertThat(cluster.unexpectedExits()).isEmpty();
      cluster.servers().forEach(cluster::kill);
      searchDisks(cluster);
    }
  }

  private static void separateRegions(LocalCluster cluster) {
    Map<Network.Link, LinkFaults.Delay> delays = new HashMap<>();
    for (ServerId from : cluster.servers()) {
      for (ServerId to : cluster.servers()) {
        if (!regionOf(from).equals(regionOf(to))) {
          delays.put(new Network.Link(from, to), new LinkFaults.Delay(ONE_WAY, Duration.ZERO));
        }
      }
    }
    assertThat(cluster.delay(delays)).containsOnlyKeys(cluster.servers());
  }

  private static String regionOf(ServerId server) {
    return REGIONS.entrySet().stream()
        .filter(region -> region.getValue().contains(server))
        .findAny()
        .orElseThrow()
        .getKey();
  }

  private static List<String> labels(ServerId server) {
    return List.of(
        "--%s.labels=region=%s".formatted(server.isNode() ? "node" : "router", regionOf(server)));
  }

  private static String marker(String table) {
    return "marker-of-" + table + "-row";
  }

  private Set<Long> rowsOf(String table) {
    return acknowledged.computeIfAbsent(table, _ -> ConcurrentHashMap.newKeySet());
  }

  private static void createTables(SqlClient sql) {
    sql.update("CREATE TABLESPACE eu WITH (labels = 'region=eu')");
    sql.update(
        "CREATE TABLE pinned (id int PRIMARY KEY, note text) WITH (key_blocks = off) TABLESPACE eu");
    sql.update(
        "CREATE TABLE unpinned (id int PRIMARY KEY, note text) WITH (placement = spread, key_blocks = off)");
    for (String table : TABLES) {
      sql.update("INSERT INTO %s VALUES (0, '%s')".formatted(table, marker(table)));
      sql.update("CREATE INDEX ON " + table + " (note) WITH (local)");
      sql.update("ANALYZE " + table);
    }
  }

  private void insert(SqlClient sql, String table) {
    int id = ids.incrementAndGet();
    sql.update("INSERT INTO " + table + " VALUES ($1, $2)", id, marker(table));
    rowsOf(table).add((long) id);
  }

  private static void read(SqlClient sql, String table) {
    assertThat(sql.query("SELECT note FROM " + table + " WHERE id = $1", 0))
        .extracting(row -> row.getString(0))
        .containsExactly(marker(table));
  }

  private void latencies(LocalCluster cluster, SqlClient eu, SqlClient us) {
    SqlOptions stale = SqlOptions.DEFAULT.with("halcyon.max_staleness", "5s");
    SequencedMap<String, BiConsumer<SqlClient, String>> kinds = new LinkedHashMap<>();
    kinds.put("write", this::insert);
    kinds.put("fresh read", ThreeRegionsIT::read);
    kinds.put("stale read", (sql, table) -> read(sql.with(stale), table));
    String row = "%-24s%16s%16s";
    print(row.formatted("median / p90, ms", "from eu", "from us"));
    kinds.forEach((kind, work) ->
        TABLES.forEach(table ->
            print(
                row.formatted(
                    kind + ", " + table,
                    measure(() -> work.accept(eu, table)),
                    measure(() -> work.accept(us, table))))));
    cluster
        .leaders()
        .forEach((shard, leader) -> print("s" + shard + " is led in " + regionOf(leader)));
  }

  /// Warms up for a second first.
  private static String measure(Runnable work) {
    for (double start = millis(); millis() - start < 1_000; ) {
      work.run();
    }
    double[] took = new double[SAMPLES];
    for (int i = 0; i < SAMPLES; i++) {
      double start = millis();
      work.run();
      took[i] = millis() - start;
    }
    Arrays.sort(took);
    return String.format(Locale.ROOT, "%.1f / %.1f", took[SAMPLES / 2], took[SAMPLES * 9 / 10]);
  }

  /// Cuts a region off while a client of another one writes to both tables.
  private void lose(LocalCluster cluster, String region, SqlClient sql) {
    Set<Network.Link> cut = new HashSet<>();
    for (ServerId from : cluster.servers()) {
      for (ServerId to : cluster.servers()) {
        if (regionOf(from).equals(region) != regionOf(to).equals(region)) {
          cut.add(new Network.Link(from, to));
        }
      }
    }
    Network network = cluster.network().orElseThrow();
    network.setFaults(Network.Disorder.cutting(cut));
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var outages =
          TABLES.stream()
              .map(table -> CompletableFuture.supplyAsync(() -> write(sql, table), threads))
              .toList();
      for (Outage outage : outages.stream().map(CompletableFuture::join).toList()) {
        print(
            "without %s, %s: %d writes, %d errors, longest pause %.1f s"
                .formatted(
                    region,
                    outage.table,
                    outage.writes,
                    outage.errors,
                    outage.pauseMillis / 1_000));
        assertThat(outage.writes == 0)
            .as(outage.table + " is unavailable")
            .isEqualTo(region.equals("eu") && outage.table.equals("pinned"));
      }
    }
    network.setFaults(Network.Disorder.NONE);
    cluster.awaitReady(PATIENCE);
  }

  private record Outage(String table, int writes, int errors, double pauseMillis) {}

  private Outage write(SqlClient sql, String table) {
    SqlClient bounded = sql.with(SqlOptions.DEFAULT.withStatementTimeout(OUTAGE));
    int writes = 0;
    int errors = 0;
    double pause = 0;
    double last = millis();
    for (double start = last; millis() - start < OUTAGE.toMillis(); ) {
      try {
        insert(bounded, table);
        writes++;
        pause = Math.max(pause, millis() - last);
        last = millis();
      } catch (SqlException | HalcyonException _) {
        errors++;
      }
    }
    return new Outage(table, writes, errors, Math.max(pause, millis() - last));
  }

  /// The unpinned rows show that the search finds what is there.
  private static void searchDisks(LocalCluster cluster) {
    REGIONS.forEach((region, servers) -> {
      for (String table : TABLES) {
        List<Path> files =
            servers.stream()
                .filter(ServerId::isNode)
                .flatMap(
                    node -> FileSearch.filesContaining(cluster.data(node), marker(table)).stream())
                .toList();
        print("disks of %s: %d files with %s rows".formatted(region, files.size(), table));
        assertThat(files.isEmpty())
            .as("%s rows in %s: %s", table, region, files)
            .isEqualTo(table.equals("pinned") && !region.equals("eu"));
      }
    });
  }

  private static double millis() {
    return SystemClock.INSTANCE.monotonicNanos() / 1e6;
  }

  private static void print(String line) {
    System.out.println(line);
  }
}
