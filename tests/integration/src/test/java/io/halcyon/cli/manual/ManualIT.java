package io.halcyon.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.HalcyonTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Runs the examples of the README and the manual on one cluster. A block's fence says how:
///
/// - `sql`: the blocks of a page run in order, in a new database. A statement that must fail ends
///   with a comment such as `-- error 23505`. A `text` block right after it is its expected output.
/// - `sql fragment`: is ignored; it needs a cluster of another shape.
/// - `java`: runs as the body of a method with a parameter `HalcyonClient client`. A `java
///   compile-only` block is only compiled, and a `java fragment` block is ignored.
/// - `console`: each `$ halcyon` line must exit with 0. The output shown is not compared.
/// - `sh`: is not run; `ManualCommandsTest` checks its commands and flags.
///
/// Pages share the cluster's keys, roles and first database.
@Tag("smoke")
@HalcyonTest
class ManualIT {
  @TempDir static Path directory;

  private final SqlExamples sql;
  private final JavaExamples java;
  private final ConsoleExamples console;

  ManualIT(EmbeddedCluster cluster) {
    sql = new SqlExamples(cluster, directory);
    java = new JavaExamples(cluster.client(), directory);
    console = new ConsoleExamples(cluster);
  }

  @TestFactory
  Stream<DynamicTest> examplesWork() throws IOException {
    return Repository.manual().stream()
        .filter(page -> !page.blocks("sql", "java", "java compile-only", "console").isEmpty())
        .map(page -> dynamicTest(page.name(), () -> assertThat(problems(page)).isEmpty()));
  }

  @Test
  void aWrongExampleIsReportedWithItsLine() throws Exception {
    Page page =
        Page.parse(
            "sample.md",
            """
            ```sql
            SELECT 1 / 0; -- error 22012
            SELECT 1; -- error 22012
            SELECT none_such;
            SELECT 1 AS one;
            ```
            ```text
             two
            ```
            ```java
            client.get("absent").orElseThrow();
            ```
            ```console
            $ halcyon sql -e 'SELECT none_such'
            ```
            """);

    assertThat(problems(page))
        .satisfiesExactly(
            problem -> assertThat(problem).isEqualTo("sample.md:3: did not fail with 22012"),
            problem -> assertThat(problem).startsWith("sample.md:4: ").contains("42703"),
            problem -> assertThat(problem).startsWith("sample.md:7: the output is"),
            problem -> assertThat(problem).startsWith("sample.md:11: java.util.NoSuchElement"),
            problem -> assertThat(problem).startsWith("sample.md:14: exit code 1"));
  }

  private List<String> problems(Page page) throws IOException, ReflectiveOperationException {
    List<String> problems = new ArrayList<>(sql.run(page));
    problems.addAll(java.run(page));
    problems.addAll(console.run(page));
    return problems;
  }
}
