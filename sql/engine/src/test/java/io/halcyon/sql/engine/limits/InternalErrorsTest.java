package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.engine.SessionRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Whatever a statement says, it is answered or refused with a reason: never with XX000.
@Tag("slow")
class InternalErrorsTest {
  private static final Path CORPUS = Path.of("../syntax/src/test/resources/corpus");

  private final SessionRunner session = new SessionRunner();

  private List<String> internalErrors(List<String> statements) {
    session.run(
        """
        create table t (a int primary key, b int, c text, x int[]); create table u (a int, b int);
        insert into t values (1, 2, 'c', '{1}')
        """);
    List<String> found = new ArrayList<>();
    for (String statement : statements) {
      session.run("begin");
      Answer.Failure error = session.ask(statement).error();
      session.run("rollback");
      if (error != null && error.sqlState().equals("XX000")) {
        found.add(statement + ": " + error.message());
      }
    }
    return found;
  }

  @Test
  void theParsersCorpusGivesNone() throws IOException {
    // These would wait, or never end.
    List<String> statements =
        acceptedByParser().stream()
            .filter(sql -> !sql.matches("(?is).*(sleep|recursive.*union).*"))
            .toList();

    assertThat(internalErrors(statements)).isEmpty();
  }

  @Test
  void thoseThatOnceDidGiveNone() {
    List<String> statements =
        List.of(
            "create table copied as select t from t",
            "create materialized view kept as select array_agg(t) from t",
            "select count(distinct 'a') from t",
            "select array_agg(a order by sum(a)) from t",
            "release nowhere");

    assertThat(internalErrors(statements)).isEmpty();
  }

  /// Returns the statements of the parser's corpus that PostgreSQL accepts, without the mutants.
  private static List<String> acceptedByParser() throws IOException {
    List<String> statements = new ArrayList<>();
    for (String name :
        List.of(
            "query", "expression", "lexical", "data", "table", "object", "session", "clients")) {
      Files.readAllLines(CORPUS.resolve(name + ".txt")).stream()
          .filter(line -> line.startsWith("ok\t"))
          .forEach(line -> statements.add(line.substring("ok\t".length()).translateEscapes()));
    }
    assertThat(statements).isNotEmpty();
    return statements;
  }
}
