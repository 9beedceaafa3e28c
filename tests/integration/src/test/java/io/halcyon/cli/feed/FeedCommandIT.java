package io.halcyon.cli.feed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cli.output.Terminal;
import io.halcyon.cluster.TestCluster;
import io.halcyon.integration.TestClusters;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// `halcyon feed`, as the process would run it.
@Tag("smoke")
class FeedCommandIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(2).spreadTables();

  @TempDir Path directory;

  private List<String> feed(String... words) {
    return feedAt(CLUSTER.routerAddress(), words);
  }

  /// Runs the command, which must succeed, and returns its lines.
  static List<String> feedAt(String router, String... words) {
    List<String> line = new ArrayList<>(List.of("feed", "--router=" + router));
    line.addAll(List.of(words));
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int code;
    try (Terminal terminal = Terminal.of(new ByteArrayInputStream(new byte[0]), out, err, false)) {
      code = Run.execute(terminal, line.toArray(String[]::new));
    }
    assertThat(err.toString(UTF_8)).isEmpty();
    assertThat(code).isZero();
    return out.toString(UTF_8).lines().toList();
  }

  @Test
  void scriptsGetLinesOfJsonAndGoOnWhereTheyEnded() {
    CLUSTER.client().put("script/a", "1");
    List<String> first = feed("--prefix=script/", "--initial-scan", "--until=now", "-o", "json");
    assertThat(first.getFirst())
        .startsWith("{\"op\":\"read\",\"key\":\"script/a\",\"after\":\"1\",\"timestamp\":\"");
    assertThat(first.getLast()).startsWith("{\"resolved\":\"");
    String position = first.getLast().replaceAll(".*\"position\":\"([^\"]*)\".*", "$1");
    CLUSTER.client().put("script/a", "2");
    CLUSTER.client().delete("script/a");
    assertThat(
            feed("--prefix=script/", "--from=" + position, "--until=now", "--before", "-o", "json"))
        .filteredOn(line -> line.startsWith("{\"op\""))
        .satisfiesExactly(
            line ->
                assertThat(line)
                    .startsWith(
                        "{\"op\":\"update\",\"key\":\"script/a\",\"after\":\"2\",\"before\":\"1\""),
            line ->
                assertThat(line)
                    .startsWith("{\"op\":\"delete\",\"key\":\"script/a\",\"before\":\"2\""));
  }

  @Test
  void filesHaveEachChangeOnceOverAllRuns() throws IOException {
    var sql = CLUSTER.client().sql();
    sql.update("CREATE TABLE visits (id int PRIMARY KEY, page text)");
    sql.update("INSERT INTO visits VALUES (1, 'a')");
    String[] command = {"visits", "--initial-scan", "--until=now", "--to=" + directory};
    feed(command);
    feed(command);
    sql.update("INSERT INTO visits VALUES (2, 'b')");
    feed(command);
    sql.update("DELETE FROM visits WHERE id = 1");
    feed(command);
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".jsonl")).sorted().toList()) {
        lines.addAll(Files.readAllLines(file));
        assertThat(lines.getLast()).startsWith("{\"resolved\"");
      }
    }
    assertThat(lines)
        .filteredOn(line -> line.startsWith("{\"op\""))
        .extracting(line -> line.replaceAll(",\"timestamp.*", ""))
        .containsExactly(
            "{\"op\":\"read\",\"table\":\"visits\",\"key\":{\"id\":1},\"after\":{\"id\":1,\"page\":\"a\"}",
            "{\"op\":\"insert\",\"table\":\"visits\",\"key\":{\"id\":2},\"after\":{\"id\":2,\"page\":\"b\"}",
            "{\"op\":\"delete\",\"table\":\"visits\",\"key\":{\"id\":1}");
  }

  @Test
  void aJobGoesOnAfterItsTableWasRenamed() throws IOException {
    var sql = CLUSTER.client().sql();
    sql.update("CREATE TABLE before_renaming (id int PRIMARY KEY)");
    String[] command = {"before_renaming", "--until=now", "--to=" + directory};
    feed(command);
    sql.update("ALTER TABLE before_renaming RENAME TO after_renaming");
    sql.update("INSERT INTO after_renaming VALUES (7)");

    feed(command);

    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files.filter(file -> file.toString().endsWith(".jsonl")))
          .anySatisfy(file -> assertThat(file).content().contains("\"after\":{\"id\":7}"));
    }
  }
}
