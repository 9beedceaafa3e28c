package io.halcyon.integration.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.halcyon.client.Action;
import io.halcyon.client.Entry;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.KeyLock;
import io.halcyon.client.Program;
import io.halcyon.client.Scan;
import io.halcyon.client.SqlClient;
import io.halcyon.client.Transaction;
import io.halcyon.client.TransactionOptions;
import io.halcyon.client.Watch;
import io.halcyon.client.WatchSpec;
import io.halcyon.client.Write;
import io.halcyon.client.WriteOptions;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.Eventually;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Rights on keys that begin alike hold on every way to the keys.
class KeyPrivilegesIT {
  private static EmbeddedCluster cluster;
  private static SqlClient sql;

  @BeforeAll
  static void start() throws IOException {
    cluster = Halcyon.cluster(1).shards(2).tls().start();
    sql = cluster.client().sql();
    sql.update("CREATE ROLE sales");
    sql.update("GRANT READ, WRITE ON KEYS 'orders/' TO sales");
    sql.update("GRANT READ ON KEYS 'prices/' TO sales");
    sql.update("CREATE USER alice PASSWORD 'a' IN ROLE sales");
    cluster.client().put("prices/tea", "3");
    cluster.client().put("salaries/bob", "1000");
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  private static HalcyonClient as(String user, String password) throws IOException {
    Path authority = cluster.directory().resolve("certificates").resolve("ca.crt");
    return HalcyonClient.builder()
        .addresses(cluster.routerAddress())
        .timeout(Duration.ofMinutes(2))
        .tls(Tls.client(PemFiles.trusting(authority), new Login(user, password)))
        .build();
  }

  private static byte[] key(String key) {
    return key.getBytes(StandardCharsets.UTF_8);
  }

  private static void denied(String needed, ThrowingCallable use) {
    assertThatThrownBy(use)
        .isInstanceOfSatisfying(
            HalcyonException.class, e -> assertThat(e.failure()).isInstanceOf(Failure.Denied.class))
        .hasMessageContaining("GRANT " + needed + " allows it");
  }

  @Test
  void operationsAndScans() throws IOException {
    try (HalcyonClient alice = as("alice", "a")) {
      alice.batch(Write.put("orders/new/1", "tea"), Write.put("orders/new/2", "tea"));
      assertThat(alice.get("prices/tea").map(Entry::text)).contains("3");
      assertThat(alice.scan(Scan.prefix("orders/new/"))).hasSize(2);

      denied("READ ON KEYS 'salaries/bob'", () -> alice.get("salaries/bob"));
      denied("WRITE ON KEYS 'prices/tea'", () -> alice.put("prices/tea", "0"));
      denied(
          "WRITE ON KEYS 'prices/tea'",
          () -> alice.batch(Write.put("orders/3", "x"), Write.delete("prices/tea")));
      denied("READ ON KEYS ''", () -> alice.scan(Scan.all()).iterator().hasNext());
      assertThat(alice.get("orders/3")).isEmpty();
    }
  }

  @Test
  void transactions() throws IOException {
    try (HalcyonClient alice = as("alice", "a")) {
      alice.execute(Program.of(Write.put("orders/t", "1"), Write.increment("orders/u", 1)));
      denied(
          "READ ON KEYS 'salaries/bob'",
          () -> alice.execute(Program.of(Write.put("orders/t", "2"), Action.get("salaries/bob"))));
      denied(
          "WRITE ON KEYS 'prices/tea'",
          () ->
              alice.transact(transaction -> {
                transaction.put("orders/t", "3");
                transaction.put("prices/tea", "0");
                return 0;
              }));
      try (Transaction transaction = alice.begin(TransactionOptions.DEFAULT)) {
        denied(
            "WRITE ON KEYS 'prices/tea'",
            () -> transaction.lock(KeyLock.FOR_UPDATE, List.of(key("prices/tea"))));
        denied("READ ON KEYS ''", () -> transaction.scan(Scan.all()));
        assertThat(transaction.get("orders/t").map(Entry::text)).contains("1");
      }
    }
  }

  @Test
  void watchesAndFeedsEndWithTheRight() throws IOException {
    sql.update("CREATE USER carol PASSWORD 'c'");
    sql.update("GRANT READ ON KEYS 'news/' TO carol");
    try (HalcyonClient carol = as("carol", "c");
        Watch watch = carol.watch(WatchSpec.prefix("news/"));
        Feed feed = carol.feed(FeedSpec.keys("news/"))) {
      assertThat(watch.next()).isPresent();
      assertThat(feed.next()).isPresent();
      denied("READ ON KEYS 'new'", () -> carol.watch(WatchSpec.prefix("new")).next());
      denied("READ ON KEYS 'new'", () -> carol.feed(FeedSpec.keys("new")).next());

      sql.update("REVOKE READ ON KEYS 'news/' FROM carol");
      denied("READ ON KEYS 'news/'", () -> untilRefused(() -> watch.next().orElseThrow()));
      denied("READ ON KEYS 'news/'", () -> untilRefused(() -> feed.next().orElseThrow()));
      // On the connection that was opened while it was allowed.
      assertThatThrownBy(() -> untilRefused(() -> carol.get("news/1")))
          .hasMessageContaining("permission denied for keys");
    }
  }

  @Test
  void theFeedOfADroppedRoleDoesNotPassToANewOneOfItsName() throws IOException {
    sql.update("CREATE USER heir PASSWORD 'h'; GRANT READ ON KEYS 'will/' TO heir");
    try (HalcyonClient heir = as("heir", "h");
        Feed feed = heir.feed(FeedSpec.keys("will/"))) {
      assertThat(feed.next()).isPresent();

      sql.update(
          "DROP OWNED BY heir; DROP ROLE heir; CREATE USER heir PASSWORD 'other'; GRANT READ ON KEYS 'will/' TO heir");

      denied("READ ON KEYS 'will/'", () -> untilRefused(() -> feed.next().orElseThrow()));
    }
  }

  @Test
  void aRoleStoresNoMoreThanItsLimitUnderItsPrefixes() throws IOException {
    sql.update("CREATE ROLE team");
    sql.update("GRANT READ, WRITE ON KEYS 'team/', 'team/a' TO team");
    sql.update("ALTER ROLE team SET halcyon.max_stored_bytes = '105kB'");
    sql.update("CREATE USER quentin PASSWORD 'q' IN ROLE team");
    sql.update("GRANT WRITE ON KEYS 'own/' TO quentin");
    String value = "v".repeat(10_240);
    try (HalcyonClient member = as("quentin", "q")) {
      for (int i = 0; i < 40; i++) {
        member.put("team/a0", value);
      }
      for (int i = 1; i < 10; i++) {
        member.put("team/a" + i, value);
      }
      for (ThrowingCallable put :
          List.<ThrowingCallable>of(
              () -> member.put("team/b", value),
              () -> member.put("team/b", value, WriteOptions.DEFAULT.withPrevious()),
              () -> member.batch(Write.put("team/b", value)),
              () -> member.compareAndSet("team/b", null, value),
              () -> member.execute(Program.of(Write.put("team/b", value))),
              () ->
                  member.transact(transaction -> {
                    transaction.put("team/b", value);
                    return 0;
                  }))) {
        assertThatThrownBy(put)
            .hasMessageContaining("exceeds halcyon.max_stored_bytes (105kB) of role \"team\"");
      }
      member.put("own/1", value);
      assertThat(member.scan(Scan.prefix("team/"))).hasSize(10);
      assertThat(sql.query("SELECT 1 FROM halcyon_limits WHERE used / 10240 = 10")).hasSize(1);

      member.delete("team/a0");
      Eventually.holds(
          "there is room again", () -> catchThrowable(() -> member.put("team/b", value)) == null);
    }
  }

  private static void untilRefused(Supplier<?> use) {
    while (true) {
      var _ = use.get();
    }
  }
}
