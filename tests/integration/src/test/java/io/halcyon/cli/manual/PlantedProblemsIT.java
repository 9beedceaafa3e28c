package io.halcyon.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlSession;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// An application causes problems at one router. At another, an operator finds and undoes them with
/// commands that are read from the manual, or that these commands print.
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PlantedProblemsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Page TROUBLESHOOTING = page("troubleshooting.md");
  private static final Page RESTORE = page("point-in-time-restore.md");

  private final EmbeddedCluster cluster;
  private final Router operatorRouter;
  private final SqlClient application;

  PlantedProblemsIT() throws IOException {
    cluster = Halcyon.cluster(1).shards(2).spreadTables().readyWithin(PATIENCE).start();
    application = cluster.client().sql();
    operatorRouter =
        Router.start(
            RouterConfig.DEFAULT
                .withContacts(List.of("127.0.0.1:" + cluster.ports().nodes().getFirst().rpc()))
                .withListen(new ListenConfig("127.0.0.1", 0, 0, 0)));
    // Until the routers know each other, statistics lack one of them.
    try (SqlSession session = application.open()) {
      session.update("SET application_name = planter");
      await(List.of("sql", "-e", "SELECT application_name FROM pg_stat_activity"), "(planter)");
    }
  }

  @AfterAll
  void stop() {
    operatorRouter.close();
    cluster.close();
  }

  @Test
  void theManualsCommandsFindACostlyQuery() {
    application.update("CREATE TABLE visits AS SELECT generate_series(1, 1500) AS page");
    sql(statement("SELECT pg_stat_statements_reset"));
    for (int i = 0; i < 3; i++) {
      application.query("SELECT count(*) FROM visits a, visits b WHERE a.page % b.page = " + i);
    }

    assertThat(sql(statement("SELECT query, calls")))
        .containsPattern("FROM visits a, visits b WHERE a.page % b.page = \\$1 *\\| +3 \\|");
  }

  @Test
  void theManualsCommandsFindAnUnusedIndex() {
    application.update(
        """
        CREATE TABLE parcels (id int PRIMARY KEY, label text, weight int);
        CREATE INDEX parcels_label ON parcels (label);
        CREATE INDEX parcels_weight ON parcels (weight);
        INSERT INTO parcels SELECT i, 'p' || i, i FROM generate_series(1, 100) i
        """);
    application.query("SELECT id FROM parcels WHERE label = 'p7'");

    sql(advice("(DROP INDEX \\S*parcels\\S*)"));

    assertThat(application.query("SELECT indexname FROM pg_indexes WHERE tablename = 'parcels'"))
        .map(row -> row.getString(0))
        .containsExactlyInAnyOrder("parcels_pkey", "parcels_label");
  }

  @Test
  void theManualsCommandsFindALockChain() throws Exception {
    application.update(
        """
        CREATE TABLE accounts (id int PRIMARY KEY, balance int);
        INSERT INTO accounts VALUES (7, 0), (8, 0)
        """);
    String deposit = "UPDATE accounts SET balance = balance + 1 WHERE id = ";
    try (SqlSession head = application.open();
        SqlSession middle = application.open()) {
      head.update("BEGIN; " + deposit + 7);
      middle.update("BEGIN; " + deposit + 8);
      var waiters =
          CompletableFuture.allOf(
              inBackground(() -> middle.update(deposit + "7; COMMIT")),
              inBackground(() -> application.update(deposit + 8)));

      String remedy = advice("(?s)blocks 2 sessions.*?(SELECT pg_terminate_backend\\(\\d+\\))");
      assertThat(sql(statement("SELECT pid, pg_blocking_pids")))
          .contains("accounts(id=7)", "accounts(id=8)");
      sql(remedy);
      waiters.get();
    }

    assertThat(application.query("SELECT balance FROM accounts ORDER BY id"))
        .map(row -> row.getInt(0))
        .containsExactly(1, 2);
  }

  @Test
  void theManualsCommandsRestoreADroppedTable(@TempDir Path directory) {
    Map<String, String> place = Map.of("/backups/shop", directory.toString());
    List<String> round = new ArrayList<>(command(RESTORE, "backup continuous", place));
    round.add("--rounds=1");
    application.update("CREATE TABLE orders (id serial PRIMARY KEY, item text UNIQUE)");
    application.update("INSERT INTO orders (item) VALUES ('before the full backup')");
    succeed(round);
    application.update("INSERT INTO orders (item) VALUES ('just before the drop')");
    application.update("DROP TABLE orders");
    succeed(round);

    String history = Run.halcyon(command(RESTORE, "backup history", place)).out();
    Matcher drop = Pattern.compile("dropped +\\S+orders +(\\S+)").matcher(history);
    assertThat(drop.find()).as(history).isTrue();
    List<String> restore = new ArrayList<>(command(RESTORE, "--at [0-9.]+ --table orders$", place));
    restore.set(restore.indexOf("--at") + 1, drop.group(1));
    succeed(restore);

    application.update("INSERT INTO orders (item) VALUES ('after the restore')");
    assertThat(application.query("SELECT item FROM orders ORDER BY id"))
        .map(row -> row.getString(0))
        .containsExactly("before the full backup", "just before the drop", "after the restore");
  }

  private static CompletableFuture<Void> inBackground(Runnable work) {
    return CompletableFuture.runAsync(work, Thread::startVirtualThread);
  }

  private static Page page(String name) {
    return Page.read(Repository.ROOT.resolve("docs/operate").resolve(name));
  }

  private static String statement(String beginning) {
    return TROUBLESHOOTING.blocks("sql").stream()
        .map(Page.Block::text)
        .filter(text -> text.startsWith(beginning))
        .findFirst()
        .orElseThrow(() -> new AssertionError("the manual lacks " + beginning));
  }

  private static List<String> command(Page page, String pattern, Map<String, String> replacements) {
    return page.blocks("sh", "console").stream()
        .flatMap(block -> ShellCommand.in(block).stream())
        .map(ShellCommand::arguments)
        .filter(words -> Pattern.compile(pattern).matcher(String.join(" ", words)).find())
        .findFirst()
        .orElseThrow(() -> new AssertionError("the manual lacks " + pattern))
        .stream()
        .map(word -> replacements.getOrDefault(word, word))
        .toList();
  }

  private String advice(String pattern) {
    return await(command(TROUBLESHOOTING, "^doctor$", Map.of()), pattern);
  }

  /// Waits until a command prints a pattern, and returns its group.
  private String await(List<String> command, String pattern) {
    Pattern wanted = Pattern.compile(pattern);
    Run run =
        Eventually.matches(
            pattern, () -> operate(command), last -> wanted.matcher(last.out()).find());
    return wanted.matcher(run.out()).results().findFirst().orElseThrow().group(1);
  }

  private String sql(String statement) {
    return succeed(List.of("sql", "-e", statement));
  }

  private String succeed(List<String> command) {
    Run run = operate(command);
    assertThat(run.code()).as(run.toString()).isZero();
    return run.out();
  }

  private Run operate(List<String> command) {
    List<String> words = new ArrayList<>(command);
    words.add("--router=" + operatorRouter.grpcAddress());
    return Run.halcyon(words);
  }
}
