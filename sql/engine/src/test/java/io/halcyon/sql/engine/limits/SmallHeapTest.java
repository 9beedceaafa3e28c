package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.ChildJvm;
import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statistics.Sample;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// No statement ends its process for lack of heap: it is answered, or refused. The statements run
/// in a JVM of their own, with the heap of a server that `halcyon cluster start` starts.
@Tag("release")
public class SmallHeapTest {
  private static final Pattern REPEATED = Pattern.compile("\\{\\{(.*)\\*(\\d+)}}");

  @Test
  void statementsThatExceedTheHeapAreRefused() throws Exception {
    ChildJvm.Result result =
        ChildJvm.of(SmallHeapTest.class)
            .options("-Xmx256m", "-XX:+ExitOnOutOfMemoryError")
            .run(Duration.ofMinutes(15));

    assertThat(result.exitCode()).as(result.output()).isZero();
  }

  public static void main(String[] args) throws IOException {
    EngineRunner sql = new EngineRunner();
    for (String statement : statements()) {
      System.out.println(statement);
      try {
        sql.run(
            REPEATED
                .matcher(statement)
                .replaceAll(part ->
                    Matcher.quoteReplacement(
                        part.group(1).repeat(Integer.parseInt(part.group(2))))));
      } catch (SqlError e) {
        assertThat(e.sqlState())
            .as(e.message())
            .isIn(SqlState.OUT_OF_MEMORY, SqlState.PROGRAM_LIMIT_EXCEEDED);
        sql.rollback();
      }
    }
    // Nothing has stayed reserved.
    assertThat(sql.run("select length(repeat('x', 25000000) || 'y')")).containsExactly("25000001");
    savepointsThatAreNeverReleasedComeToAnEnd();
    idleSessionsKeepNothingOfTheirLastTransaction();
    theCatalogComesToAnEnd("", "the catalog would be too large");
    // The pool of temporary tables is smaller than the catalog's capacity.
    theCatalogComesToAnEnd("temporary", "temporary tables");
    aSampleOfWideRowsIsBounded(1, 20_000);
    aSampleOfWideRowsIsBounded(60, 200);
  }

  private static void savepointsThatAreNeverReleasedComeToAnEnd() {
    SessionRunner session = new SessionRunner();
    session.run("begin");
    Answer.Failure refused = null;
    while (refused == null) {
      refused = session.ask("savepoint s").error();
    }
    assertThat(refused.sqlState()).isEqualTo(SqlState.PROGRAM_LIMIT_EXCEEDED);
  }

  private static void idleSessionsKeepNothingOfTheirLastTransaction() {
    List<SessionRunner> idle = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      idle.add(new SessionRunner());
      idle.getLast()
          .run(
              "begin; create table t (v text); insert into t select repeat('x', 900000) from generate_series(1, 9); rollback");
    }
    idle.forEach(session -> session.run("select 1"));
  }

  private static void theCatalogComesToAnEnd(String kind, String message) {
    SessionRunner session = new SessionRunner();
    String create = "create " + kind + " table t%d (a text default '" + "x".repeat(900_000) + "')";
    Answer.Failure refused = null;
    for (int i = 0; refused == null; i++) {
      refused = session.ask(create.formatted(i)).error();
    }
    assertThat(refused.message()).contains(message);
    session.run("drop table t0");
    session.run(create.formatted(0));
  }

  /// Tables are analyzed without being asked, so such a table could end a router at any time.
  private static void aSampleOfWideRowsIsBounded(int columns, int characters) {
    Sample sample = new Sample(Randomness.seeded(1));
    for (int row = 0; row < 30_000; row++) {
      List<Vector> values = new ArrayList<>();
      for (int column = 0; column < columns; column++) {
        values.add(Vector.repeat(PhysicalType.OBJECT, row + "x".repeat(characters), 1));
      }
      sample.add(new Batch(1, values));
    }
    ColumnStatistics found =
        sample.column(0, new RelationDescriptor.Column("", Types.TEXT, -1, false, false));
    assertThat(found.nullFraction()).isZero();
    assertThat(Math.round(found.distinct())).isEqualTo(30_000);
  }

  private static List<String> statements() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(SmallHeapTest.class.getResourceAsStream("/memory/hostile.txt"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .toList();
    }
  }
}
