package io.halcyon.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.ReadOptions;
import io.halcyon.client.SqlSession;
import io.halcyon.client.WriteOptions;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Erasures;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.CompareReplicasRequest;
import io.halcyon.proto.v1.CompareReplicasResponse;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.FileSearch;
import io.halcyon.testkit.HalcyonTest;
import io.halcyon.testkit.WithSpreadTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// Erases on three nodes, and searches their decompressed files.
@HalcyonTest(nodes = 3, shards = 1)
@WithSpreadTables
@Tag("release")
class ErasureIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Every erased marker begins with it.
  private static final String GONE = "qzgone";

  private final EmbeddedCluster cluster;
  private final HalcyonClient client;

  ErasureIT(EmbeddedCluster cluster) {
    this.cluster = cluster;
    this.client = cluster.client().withTimeout(PATIENCE);
  }

  private void sql(String... statements) {
    for (String statement : statements) {
      client.sql().update(statement.replace("@", GONE));
    }
  }

  private List<String> files(String marker) {
    return Lists.map(FileSearch.filesContaining(cluster.directory(), marker), Path::toString);
  }

  private void write() throws IOException {
    sql(
        "CREATE TABLE people (email text PRIMARY KEY, name text, note text, old text)",
        "CREATE INDEX ON people (name)",
        "INSERT INTO people SELECT '@key' || i, '@indexed', '@value', '' FROM generate_series(1, 40) i",
        "INSERT INTO people VALUES ('a', 'qzkept', '@updated', '@column'), ('b', 'b', '', '')",
        "INSERT INTO people VALUES ('c', 'c', 'c', repeat('@large', 100000))",
        "UPDATE people SET email = '@moved' WHERE email = 'b'",
        "CREATE TABLE dropped AS SELECT '@dropped' || repeat(md5(i::text), 9) AS v FROM generate_series(1, 6000) i",
        "CREATE TABLE truncated (v text PRIMARY KEY)",
        "INSERT INTO truncated VALUES ('@truncated')",
        "NOTIFY news, '@notified'",
        "ANALYZE");
    client.put(GONE + "pair", GONE + "previous");
    client.put(GONE + "expired", "", Duration.ofSeconds(1));
    Path damaged = Files.createDirectories(cluster.node(1).config().data().resolve("damaged/s1"));
    Files.writeString(damaged.resolve("000001.sst"), GONE + "quarantined");
  }

  private void delete() {
    sql(
        "DELETE FROM people WHERE email LIKE '@%'",
        "UPDATE people SET note = 'new' WHERE email = 'a'",
        "ALTER TABLE people DROP COLUMN old",
        "DROP TABLE dropped",
        "TRUNCATE truncated");
    client.delete(GONE + "pair", WriteOptions.DEFAULT.withPrevious());
    Eventually.holds("expiry", () -> client.get(GONE + "expired").isEmpty());
  }

  @Test
  void noFileOfAnyReplicaKeepsDeletedData() throws IOException {
    write();
    var _ = cluster.splitShard(1);
    assertThat(String.join(" ", files(GONE))).contains("log_", ".staged", "MANIFEST");
    HlcTimestamp before = client.put("clock", "");
    delete();
    List<String> kinds =
        List.of(
            "key",
            "indexed",
            "value",
            "updated",
            "column",
            "large",
            "moved",
            "dropped",
            "truncated",
            "notified",
            "previous",
            "expired",
            "quarantined");
    assertThat(FileSearch.missing(cluster.directory(), Lists.map(kinds, kind -> GONE + kind)))
        .isEmpty();

    var _ =
        cluster
            .admin()
            .changeRing(
                ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance()).build(),
                PATIENCE);

    try (SqlSession old = client.sql().open()) {
      old.update("BEGIN ISOLATION LEVEL REPEATABLE READ");
      assertThat(old.query("SELECT * FROM truncated")).isEmpty();

      assertThat(Erasures.erase(cluster).getReplicas()).isEqualTo(9);

      assertThatThrownBy(() -> old.query("SELECT * FROM people")).hasMessageContaining("erased");
    }

    assertThat(files(GONE)).isEmpty();
    assertThat(files("qzkept")).hasSizeGreaterThanOrEqualTo(3);
    assertThat(
            client
                .sql()
                .query("SELECT 1 FROM people WHERE people::text IN ('(a,qzkept,new)', '(c,c,c)')"))
        .hasSize(2);
    assertThatThrownBy(() -> client.get("clock", ReadOptions.at(before)))
        .hasMessageContaining("erased");
    try (Feed feed = client.feed(FeedSpec.tables("people").after(before))) {
      assertThatThrownBy(feed::next).hasMessageContaining("erased");
    }
    for (int shard = 1; shard <= 3; shard++) {
      var request = CompareReplicasRequest.newBuilder().setShard(shard).build();
      Eventually.holds(
          "equal replicas",
          () ->
              cluster.admin().compareReplicas(request, PATIENCE).getResult()
                  == CompareReplicasResponse.Result.EQUAL);
    }
  }

  @Test
  void aNodeThatIsDownPreventsSuccessUntilItIsPurgedToo() throws IOException {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger audit = (Logger) LoggerFactory.getLogger("halcyon.audit");
    audit.addAppender(lines);
    try {
      Path disk = cluster.node(3).config().data();
      client.put("qzabsent", "v");
      Eventually.holds(
          "replication", () -> !FileSearch.filesContaining(disk, "qzabsent").isEmpty());
      cluster.node(3).stop();
      client.delete("qzabsent");

      assertThatThrownBy(
              () -> Erasures.erase(cluster, Erasures.forced().setWaitMillis(1_000), _ -> {}))
          .hasMessageContaining("incomplete");
      assertThat(FileSearch.filesContaining(disk, "qzabsent")).isNotEmpty();

      cluster.node(3).start();
      var _ = Erasures.erase(cluster, Erasures.forced().setReason("request 7"), _ -> {});
      assertThat(files("qzabsent")).isEmpty();
      assertThat(lines.list)
          .extracting(ILoggingEvent::getMessage)
          .containsSubsequence("erasure failed", "erasure started", "erasure completed");
      assertThat(lines.list.getLast().getKeyValuePairs().toString()).contains("request 7");
    } finally {
      audit.detachAppender(lines);
      cluster.node(3).start();
      cluster.awaitReady(PATIENCE);
    }
  }
}
