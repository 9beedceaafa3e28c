package io.halcyon.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.Feed;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedEvent;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import io.halcyon.client.Watch;
import io.halcyon.client.WatchSpec;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.integration.TestClusters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What feeds tell of tables and keys, to clients that come and go.
class FeedIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(2).spreadTables();

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final HalcyonClient client = CLUSTER.client();
  private final SqlClient sql = client.sql();

  /// Returns an event without its timestamp.
  private static String line(FeedEvent event) {
    StringBuilder line = new StringBuilder(event.operation().name().toLowerCase(Locale.ROOT));
    if (!event.table().isEmpty()) {
      line.append(' ').append(event.table());
    }
    if (event.key().length > 0) {
      line.append(' ').append(event.keyText());
    }
    event.afterText().ifPresent(after -> line.append(" to ").append(after));
    event.beforeText().ifPresent(before -> line.append(" from ").append(before));
    return line.toString();
  }

  private static FeedBatch next(Feed feed) {
    return feed.poll(PATIENCE).orElseThrow(() -> new AssertionError("the feed is silent"));
  }

  /// Takes batches until everything is told that was committed before this was called.
  private List<String> upToNow(Feed feed) {
    HlcTimestamp now = client.put("now", "x");
    List<String> lines = new ArrayList<>();
    FeedBatch batch;
    do {
      batch = next(feed);
      batch.events().forEach(event -> lines.add(line(event)));
    } while (!batch.ended()
        && batch.resolved().filter(resolved -> resolved.compareTo(now) >= 0).isEmpty());
    return lines;
  }

  @Test
  void rowsAreToldWithTheColumnsOfTheirTimeWhateverBecomesOfTheTable() {
    sql.update("CREATE TABLE items (id numeric PRIMARY KEY, name text, price numeric(8,2))");
    sql.update("CREATE INDEX ON items (name)");
    sql.update("INSERT INTO items VALUES (1.50, 'pen', 2), (2, 'ink', NULL)");
    FeedSpec spec =
        FeedSpec.tables("items").withInitialScan().withBefore().progress(Duration.ofMillis(50));
    String position;
    try (Feed feed = client.feed(spec)) {
      assertThat(upToNow(feed))
          .containsExactly(
              "read items {\"id\":1.50} to {\"id\":1.50,\"name\":\"pen\",\"price\":2.00}",
              "read items {\"id\":2} to {\"id\":2,\"name\":\"ink\",\"price\":null}");
      sql.update("UPDATE items SET price = 3 WHERE id = 2");
      sql.update("DELETE FROM items WHERE id = 1.5");
      sql.update("ALTER TABLE items ADD COLUMN stock int DEFAULT 7");
      sql.update("INSERT INTO items VALUES (3, 'cap', 1, 5)");
      assertThat(upToNow(feed))
          .containsExactly(
              "update items {\"id\":2} to {\"id\":2,\"name\":\"ink\",\"price\":3.00} from"
                  + " {\"id\":2,\"name\":\"ink\",\"price\":null}",
              "delete items {\"id\":1.50} from {\"id\":1.50,\"name\":\"pen\",\"price\":2.00}",
              "alter items to {\"id\":\"numeric\",\"name\":\"text\",\"price\":\"numeric(8,2)\",\"stock\":\"integer\"}",
              "insert items {\"id\":3} to {\"id\":3,\"name\":\"cap\",\"price\":1.00,\"stock\":5}");
      position = feed.position();
    }
    sql.transact(session -> {
      session.update("TRUNCATE items");
      return session.update("INSERT INTO items VALUES (9, 'new', 1, 1)");
    });
    sql.update("ALTER TABLE items RENAME TO goods");
    sql.update("INSERT INTO goods VALUES (10, 'x', 1, 1)");
    sql.update("ALTER TABLE goods DROP COLUMN price, ALTER COLUMN stock TYPE text");
    sql.update("DELETE FROM goods WHERE id = 9");
    sql.update("DROP TABLE goods");
    sql.update("CREATE TABLE items (id int PRIMARY KEY)");
    sql.update("INSERT INTO items VALUES (1)");
    sql.update("DROP TABLE items");
    try (Feed feed = client.feed(spec.from(position))) {
      assertThat(upToNow(feed))
          .containsExactly(
              "truncate items",
              "read items {\"id\":9} to {\"id\":9,\"name\":\"new\",\"price\":1.00,\"stock\":1}",
              "alter goods to {\"id\":\"numeric\",\"name\":\"text\",\"price\":\"numeric(8,2)\",\"stock\":\"integer\"}",
              "insert goods {\"id\":10} to {\"id\":10,\"name\":\"x\",\"price\":1.00,\"stock\":1}",
              "alter goods to {\"id\":\"numeric\",\"name\":\"text\",\"stock\":\"text\"}",
              "truncate goods",
              "read goods {\"id\":9} to {\"id\":9,\"name\":\"new\",\"stock\":\"1\"}",
              "read goods {\"id\":10} to {\"id\":10,\"name\":\"x\",\"stock\":\"1\"}",
              "delete goods {\"id\":9} from {\"id\":9,\"name\":\"new\",\"stock\":\"1\"}",
              "drop goods",
              "alter items to {\"id\":\"integer\"}",
              "truncate items",
              "insert items {\"id\":1} to {\"id\":1}",
              "drop items");
      for (var last = feed.next(); last.isPresent(); last = feed.next()) {
        assertThat(last.get().ended()).isTrue();
        assertThat(last.get().events()).isEmpty();
      }
    }
  }

  @Test
  void aCopyThatTakesTheNameOfAFollowedTableIsFollowedToo() {
    sql.update("CREATE TABLE live (id int PRIMARY KEY)");
    FeedSpec spec = FeedSpec.tables("live").progress(Duration.ofMillis(50));
    String position;
    try (Feed feed = client.feed(spec)) {
      assertThat(upToNow(feed)).isEmpty();
      sql.update("CREATE TABLE copied AS SELECT 1 AS id");
      sql.update("ALTER TABLE copied ADD PRIMARY KEY (id)");
      sql.transact(session -> {
        session.update("ALTER TABLE live RENAME TO former");
        return session.update("ALTER TABLE copied RENAME TO live");
      });
      assertThat(upToNow(feed))
          .containsExactly(
              "alter former to {\"id\":\"integer\"}",
              "alter live to {\"id\":\"integer\"}",
              "truncate live",
              "read live {\"id\":1} to {\"id\":1}");
      position = feed.position();
    }
    sql.update("INSERT INTO former VALUES (2)");
    sql.update("DROP TABLE former");
    sql.update("INSERT INTO live VALUES (3)");
    try (Feed feed = client.feed(spec.from(position))) {
      assertThat(upToNow(feed))
          .containsExactly(
              "insert former {\"id\":2} to {\"id\":2}",
              "drop former",
              "insert live {\"id\":3} to {\"id\":3}");
    }
  }

  @Test
  void aTransactionOfAnySizeIsToldOnceToClientsThatLeaveInItsMidst() {
    sql.update("CREATE TABLE big (id int PRIMARY KEY, filling text)");
    // Into an empty table so many rows would be loaded, and told as the table's new content.
    sql.update("INSERT INTO big VALUES (0, '')");
    client.put("big/x", "1");
    FeedSpec spec =
        FeedSpec.of(
            List.of("big"), List.of("big/".getBytes(java.nio.charset.StandardCharsets.UTF_8)));
    String position;
    try (Feed feed = client.feed(spec)) {
      position = next(feed).position();
    }
    int rows = 4_000;
    sql.update(
        "INSERT INTO big SELECT i, repeat('x', 5000) FROM generate_series(1, " + rows + ") i");
    client.put("big/x", "2");
    client.delete("big/x");
    client.delete("big/none");
    List<FeedEvent> told = new ArrayList<>();
    int parts = 0;
    while (told.size() < rows + 2) {
      try (Feed feed = client.feed(spec.from(position))) {
        FeedBatch batch = next(feed);
        while (batch.events().isEmpty()) {
          batch = next(feed);
        }
        told.addAll(batch.events());
        position = batch.position();
        parts++;
      }
    }
    assertThat(parts).isGreaterThan(5);
    assertThat(told.subList(0, rows).stream().map(FeedEvent::timestamp).distinct()).hasSize(1);
    assertThat(told.subList(0, rows).stream().map(FeedEvent::keyText))
        .containsExactlyElementsOf(
            IntStream.rangeClosed(1, rows).mapToObj(id -> "{\"id\":" + id + "}").toList());
    assertThat(told.subList(rows, told.size()).stream().map(FeedIT::line))
        .containsExactly("update big/x to 2", "delete big/x");
  }

  @Test
  void theAdviceForHistoryThatIsGoneWorks() {
    client.put("advice/old", "1");
    FeedSpec feed = FeedSpec.keys("advice/").withInitialScan();
    assertThatThrownBy(() -> first(feed.after(HlcTimestamp.ofMillis(1))))
        .hasMessageContaining("with an initial scan and no position or timestamp");
    try (Feed anew = client.feed(feed)) {
      assertThat(upToNow(anew)).singleElement().asString().contains("advice/old");
    }

    WatchSpec watch = WatchSpec.prefix("advice/");
    try (Watch refused = client.watch(watch.after(HlcTimestamp.ofMillis(1)))) {
      assertThatThrownBy(
              () -> {
                while (refused.poll(PATIENCE).isPresent()) {
                  // Progress may come before the refusal.
                }
              })
          .hasMessageContaining("watch from now, without a timestamp")
          .hasMessageNotContaining("resume after");
    }
    try (Watch anew = client.watch(watch)) {
      assertThat(anew.poll(PATIENCE)).isPresent();
    }
  }

  @Test
  void whatCannotBeFollowedIsRefused() {
    assertThatThrownBy(() -> first(FeedSpec.tables("nowhere")))
        .hasMessageContaining("relation \"nowhere\" does not exist");
    assertThatThrownBy(() -> first(FeedSpec.keys("a").from("nonsense")))
        .hasMessageContaining("not a position of a feed");
    assertThatThrownBy(() -> first(FeedSpec.keys("a").after(HlcTimestamp.ofMillis(1))))
        .isInstanceOfSatisfying(
            HalcyonException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.OutOfRange.class))
        .hasMessageContaining("restart it with an initial scan");
    String position = first(FeedSpec.keys("a")).position();
    assertThatThrownBy(() -> first(FeedSpec.keys("b").from(position)))
        .hasMessageContaining("other tables or keys");
  }

  @Test
  void aFeedOfAPartitionedTableFollowsItsPartitions() {
    sql.update(
        "CREATE TABLE log (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE log1 PARTITION OF log FOR VALUES IN (1); CREATE TABLE log2 (id int PRIMARY KEY); INSERT INTO log VALUES (1); INSERT INTO log2 VALUES (2)");
    FeedSpec spec = FeedSpec.tables("log").withInitialScan().progress(Duration.ofMillis(50));
    String position;
    try (Feed feed = client.feed(spec)) {
      assertThat(upToNow(feed)).containsExactly("read log1 {\"id\":1} to {\"id\":1}");
      position = feed.position();
    }
    sql.update("ALTER TABLE log ATTACH PARTITION log2 DEFAULT");
    sql.update("UPDATE log SET id = 3 WHERE id = 1");
    sql.update("ALTER TABLE log DETACH PARTITION log1");
    sql.update("INSERT INTO log1 VALUES (9)");
    try (Feed feed = client.feed(spec.from(position))) {
      assertThat(upToNow(feed))
          .containsExactly(
              "read log2 {\"id\":2} to {\"id\":2}",
              "delete log1 {\"id\":1}",
              "insert log2 {\"id\":3} to {\"id\":3}",
              "drop log1");
    }
  }

  private FeedBatch first(FeedSpec spec) {
    try (Feed feed = client.feed(spec)) {
      return next(feed);
    }
  }

  @Test
  void rowsOfMegabytesAreToldWhole() {
    sql.update("CREATE TABLE wide (id int PRIMARY KEY, v text)");
    sql.update("INSERT INTO wide VALUES (1, repeat('a', 3000000))");
    String first = "{\"id\":1,\"v\":\"%s\"}".formatted("a".repeat(3_000_000));
    String second = first.replace('a', 'b');
    FeedSpec spec =
        FeedSpec.tables("wide").withInitialScan().withBefore().progress(Duration.ofMillis(50));
    try (Feed feed = client.feed(spec)) {
      List<String> lines = upToNow(feed);
      sql.transact(session -> {
        session.update("INSERT INTO wide VALUES (0, '')");
        return session.update("UPDATE wide SET v = translate(v, 'a', 'b') WHERE id = 1");
      });
      sql.update("DELETE FROM wide WHERE id = 1");
      lines.addAll(upToNow(feed));
      assertThat(lines.stream().map(line -> line.replace(first, "A").replace(second, "B")))
          .containsExactly(
              "read wide {\"id\":1} to A",
              "insert wide {\"id\":0} to {\"id\":0,\"v\":\"\"}",
              "update wide {\"id\":1} to B from A",
              "delete wide {\"id\":1} from B");
    }
  }
}
