package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.client.SqlSession;
import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class BlockedSessionsIT {
  private static String pid(SqlSession session) {
    return Integer.toString(session.query("select pg_backend_pid()").getFirst().getInt(0));
  }

  private static String await(EmbeddedCluster cluster, String command, String wanted) {
    List<String> words = List.of((command + " --router " + cluster.routerAddress()).split(" ", -1));
    return Eventually.matches(
            wanted,
            () -> Run.halcyon(words),
            run -> {
              if (run.out().contains(wanted)) {
                return true;
              }
              assertThat(run.code()).as(run.toString()).isNotEqualTo(2);
              return false;
            })
        .out();
  }

  /// Returns the console's overview once a pattern is found in it.
  private static String awaitConsole(EmbeddedCluster cluster, String pattern) throws IOException {
    URL overview = URI.create("http://" + cluster.routerHttpAddress() + "/cluster.json").toURL();
    return Eventually.matches(
        pattern,
        () -> {
          try (InputStream in = overview.openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
          }
        },
        Pattern.compile(pattern).asPredicate());
  }

  @Test
  void commandsNameTheHeadOfAChainAndItsRow() throws Exception {
    try (EmbeddedCluster cluster =
            Halcyon.cluster(1).shards(1).readyWithin(Duration.ofMinutes(2)).start();
        SqlSession last = cluster.client().sql().open();
        SqlSession middle = cluster.client().sql().open();
        SqlSession head = cluster.client().sql().open()) {
      List<String> pids = List.of(pid(head), pid(middle), pid(last));
      head.update(
          "create table accounts (id int primary key, n int); insert into accounts values (7, 0)");
      for (int i = 0; i < 500; i++) {
        head.query("select n from accounts where id = 7");
      }
      assertThat(await(cluster, "admin hot", "accounts")).contains("accounts(id=7)");
      head.update("begin; update accounts set n = 1 where id = 7");
      middle.query("select pg_advisory_lock(42)");
      var update =
          CompletableFuture.runAsync(
              () -> middle.update("update accounts set n = n + 1 where id = 7"),
              Thread::startVirtualThread);
      var lock =
          CompletableFuture.runAsync(
              () -> last.query("select pg_advisory_lock(42)"), Thread::startVirtualThread);

      assertThat(await(cluster, "doctor", "accounts(id=7), " + pids.get(2)))
          .contains(
              "session " + pids.get(0) + ": blocks 2 sessions: " + pids.get(1),
              "idle in transaction",
              "pg_terminate_backend(" + pids.get(0) + ")")
          .doesNotContain("pg_terminate_backend(" + pids.get(1));
      assertThat(awaitConsole(cluster, "blocks 2 sessions"))
          .contains("pg_terminate_backend(" + pids.get(0) + ")")
          .doesNotContain("accounts");
      assertThat(await(cluster, "admin txn list --blocked", "accounts")).contains("accounts(id=7)");

      head.update("commit");
      update.get();
      middle.query("select pg_advisory_unlock_all()");
      lock.get();
      var _ = awaitConsole(cluster, "\"findings\":\\[(?!.*(blocks|not checked))");
    }
  }
}
