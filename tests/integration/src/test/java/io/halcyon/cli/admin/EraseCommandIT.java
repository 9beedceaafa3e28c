package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.client.SqlSession;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.FileSearch;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.HalcyonTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `halcyon admin erase` and `halcyon admin history`, with a backup and a stopped feed.
@Tag("smoke")
@HalcyonTest(nodes = 1, shards = 1)
class EraseCommandIT {
  private final EmbeddedCluster cluster;

  @TempDir Path directory;

  EraseCommandIT(EmbeddedCluster cluster) {
    this.cluster = cluster;
  }

  private Run halcyon(String command, String... more) {
    List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
    words.addAll(List.of(more));
    words.add("--router=" + cluster.routerAddress());
    return Run.halcyon(words);
  }

  private Run feed(String name) {
    return halcyon(
        "feed --prefix=k --until=now --resolved=50ms", "--to=" + directory.resolve(name));
  }

  @Test
  void aStoppedFeedHoldsAnErasureBackUnlessItIsForced() throws IOException {
    String backup = directory.toRealPath().resolve("monday").toString();
    cluster.client().put("k", "v");
    assertThat(halcyon("backup create", "--to=" + backup).code()).isZero();
    assertThat(feed("stopped").code()).isZero();
    cluster.client().delete("k");

    Run refused = halcyon("admin erase --grace=1s --wait=1s");
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.err()).contains("the erasure is incomplete: 'feed ", "--force");
    assertThat(feed("stopped").code()).as("its history is still there").isZero();

    Run forced = halcyon("admin erase --grace=1s --force");
    assertThat(forced.out())
        .as(forced.err())
        .contains("from 1 replicas", "Released 'feed ", backup);
    assertThat(feed("stopped").err()).contains("erased", "initial scan");

    assertThat(halcyon("admin history backups").out()).contains(backup);
    assertThat(halcyon("admin history forget", backup).code()).isZero();
    assertThat(halcyon("admin history backups").out()).doesNotContain(backup);
  }

  @Test
  void aTransactionThatHoldsHistoryIsNamedAndAFinishedBackupHoldsNone() throws IOException {
    String settings = "router: {transactions: {hold-after: 500ms}}";
    try (EmbeddedCluster own =
            Halcyon.cluster(1)
                .shards(1)
                .routerSettings(config ->
                    ConfigLoader.of("router", config).file("test", settings).load().value())
                .start();
        SqlSession session = own.client().sql().open()) {
      String router = "--router=" + own.routerAddress();
      session.update("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)");
      session.update("BEGIN ISOLATION LEVEL REPEATABLE READ");
      int pid = session.query("SELECT pg_backend_pid() AS pid FROM t").getFirst().getInt("pid");
      Eventually.holds(
          "a protected timestamp", () -> own.admin().cluster().getState().getHoldsCount() > 0);
      var at = new HlcTimestamp(own.admin().cluster().getState().getHolds(0).getTimestamp());
      Path backup = directory.resolve("slow");
      Run created =
          Run.halcyon(List.of("backup", "create", "--to=" + backup, "--at=" + at, router));
      assertThat(created.code()).as(created.err()).isZero();

      Run refused = Run.halcyon(List.of("admin", "erase", "--grace=1s", "--wait=1s", router));

      Matcher named =
          Pattern.compile("for transaction (\\w+) of session " + pid).matcher(refused.err());
      assertThat(named.find()).as(refused.err()).isTrue();
      assertThat(Run.halcyon(List.of("admin", "txn", "abort", named.group(1), router)).code())
          .isZero();
      session.update("ROLLBACK");
      Run erased = Run.halcyon(List.of("admin", "erase", "--grace=1s", "--wait=2m", router));
      assertThat(erased.code()).as(erased.err()).isZero();
    }
  }

  @Test
  void aLeaseLosesTheNamesOfItsDeletedKeysAndKeepsTheOthers() {
    String lease = halcyon("kv lease grant 1h").out().strip();
    for (String key : List.of("qzgonedeleted", "qzgonereused", "qzkeptleased", "qzkeptdetached")) {
      assertThat(halcyon("kv put", key, "v", "--lease=" + lease).code()).isZero();
    }
    cluster.client().put("qzgonereused", "without a lease");
    cluster.client().put("qzkeptdetached", "without a lease");
    cluster.client().delete("qzgonereused");
    cluster.client().delete("qzgonedeleted");
    assertThat(FileSearch.filesContaining(cluster.directory(), "qzgone")).isNotEmpty();

    Run erased = halcyon("admin erase --grace=1s --force");

    assertThat(erased.code()).as(erased.err()).isZero();
    assertThat(FileSearch.filesContaining(cluster.directory(), "qzgone")).isEmpty();
    assertThat(cluster.client().get("qzkeptleased")).isPresent();
    assertThat(halcyon("kv lease revoke", lease).code()).isZero();
    assertThat(cluster.client().get("qzkeptleased")).isEmpty();
    assertThat(cluster.client().get("qzkeptdetached")).isPresent();
  }

  @Test
  void aStaleMaterializedViewIsNamedAndFailsTheErasure() {
    String setUp =
        "create table stock as select 100 as n; create materialized view year_end as table stock;"
            + " update stock set n = 7";
    assertThat(halcyon("sql -e", setUp).code()).isZero();
    try {
      Run refused = halcyon("admin erase --grace=1s --force");

      assertThat(refused.code()).isEqualTo(1);
      assertThat(refused.err()).contains("halcyon.public.year_end", "--refresh-views");
      assertThat(halcyon("admin erase --grace=1s --force --keep-views=halcyon").code()).isZero();
      assertThat(halcyon("sql -e", "table year_end").out()).contains("100");
    } finally {
      assertThat(halcyon("sql -e", "drop table stock cascade").code()).isZero();
    }
  }

  @Test
  void aProtectionIsReleasedByItsListedName() {
    assertThat(feed("retired").code()).isZero();
    String listed = halcyon("admin history protections -o json").out();
    String name = listed.replaceFirst("(?s).*\"(feed [^\"]*retired[^\"]*)\".*", "$1");

    assertThat(halcyon("admin history release", name).code()).isZero();
    assertThat(halcyon("admin history release", name).err()).contains("there is no protection");
  }

  @Test
  void durationsOutOfBoundsAreRefused() {
    assertThat(halcyon("admin erase --grace=0s").err()).contains("at least 1s");
    assertThat(halcyon("admin erase --grace=2h").err()).contains("from 1s to 1h");
  }
}
