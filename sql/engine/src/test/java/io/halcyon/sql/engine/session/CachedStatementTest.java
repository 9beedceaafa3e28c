package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.session.ReusableStatement;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.statement.Prepared;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class CachedStatementTest {
  /// Its client is told the columns with the rows, so nothing of before binds them.
  @Test
  void hasTheColumnsOfTheTableAsItIsWhenItRuns() {
    InMemoryStorage storage = new InMemoryStorage();
    SessionRunner reader = new SessionRunner(storage);
    SessionRunner changer = new SessionRunner(storage);
    changer.run("CREATE TABLE t (a int PRIMARY KEY); INSERT INTO t VALUES (1)");

    List<String> rows =
        reader.run(
            ReusableStatement.of("SELECT * FROM t", List.of()),
            () -> changer.run("ALTER TABLE t ADD COLUMN b text DEFAULT 'new'"));

    assertThat(rows).containsExactly("1,new");
  }

  @Test
  void aPlanStaysCurrentAcrossAResetOfItsSession() {
    SessionRunner runner = new SessionRunner(new InMemoryStorage());
    SqlSession session = runner.session();
    runner.run("CREATE TABLE t (a int PRIMARY KEY); CREATE ROLE r");
    Statement query = Scripts.parse("SELECT * FROM t WHERE a = $1").statements().getFirst();
    Prepared plan = Objects.requireNonNull(session.prepare(query, List.of()));

    runner.run("CREATE TEMP TABLE t (b int); SET search_path = other; SET ROLE r");
    session.reset();

    runner.run("BEGIN");
    assertThat(session.engine().isCurrent(plan, session.context())).isTrue();
  }
}
