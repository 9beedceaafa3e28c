package io.halcyon.bench.everyday;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EverydayTest {
  private static final Suite.Entry ENTRY = new Suite.Entry("add", "insert", "delete");

  private final StringWriter out = new StringWriter();

  private record Answering(List<String> rows, List<String> received) implements Target {
    Answering(String... rows) {
      this(List.of(rows), new ArrayList<>());
    }

    @Override
    public List<String> run(String sql) throws SQLException {
      received.add(sql);
      if (rows.isEmpty()) {
        throw new SQLException("refused");
      }
      return rows;
    }

    @Override
    public void close() {}
  }

  private boolean passes(Target target) throws SQLException, IOException {
    var targets = new LinkedHashMap<>(Map.of("spread", target));
    var report =
        new RatioReport(new Answering("a", "b"), targets, Duration.ZERO, new PrintWriter(out));
    report.add(ENTRY);
    return report.conclude();
  }

  @Test
  void eachRunIsUndoneAndRowsMayComeInAnyOrder() throws SQLException, IOException {
    Answering target = new Answering("b", "a");

    assertThat(passes(target)).isTrue();
    assertThat(target.received()).containsExactly("insert", "delete", "insert", "delete");
  }

  @Test
  void otherRowsAndErrorsFailTheRun() throws SQLException, IOException {
    assertThat(passes(new Answering("a", "c"))).isFalse();
    assertThat(passes(new Answering())).isFalse();
    assertThat(out.toString()).contains("add, spread: the rows differ", "add, spread: refused");
  }

  @Test
  void aSuiteGetsItsSizeAndNamesAMalformedLine(@TempDir Path directory) throws IOException {
    Path statements = directory.resolve("statements.txt");
    Files.writeString(directory.resolve("schema.sql"), "select {n}");
    Files.writeString(statements, "\uFEFF# comment\r\n\r\nadd | insert {n} | delete\r\n");

    assertThat(Suite.read(directory, 7))
        .isEqualTo(new Suite("select 7", List.of(new Suite.Entry("add", "insert 7", "delete"))));
    Files.writeString(statements, "one | select 1\nselect 2");
    assertThatThrownBy(() -> Suite.read(directory, 7)).hasMessageContaining("line 2");
  }
}
