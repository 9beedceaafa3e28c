package io.halcyon.sql.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.session.KeptStatement;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeptStatementTest {
  /// Its client is told the columns with the rows, so nothing of before binds them.
  @Test
  void hasTheColumnsOfTheTableAsItIsWhenItRuns() {
    InMemoryStorage storage = new InMemoryStorage();
    SessionRunner reader = new SessionRunner(storage);
    SessionRunner changer = new SessionRunner(storage);
    changer.run("CREATE TABLE t (a int PRIMARY KEY); INSERT INTO t VALUES (1)");

    List<String> rows =
        reader.run(
            KeptStatement.of("SELECT * FROM t", List.of()),
            () -> changer.run("ALTER TABLE t ADD COLUMN b text DEFAULT 'new'"));

    assertThat(rows).containsExactly("1,new");
  }
}
