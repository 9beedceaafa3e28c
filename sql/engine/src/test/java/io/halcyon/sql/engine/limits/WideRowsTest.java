package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Steps that hold many rows at once answer for their bytes. Statements like these ended routers of
/// 256 MB.
class WideRowsTest {
  private static final long STATEMENT_BYTES = 2 << 20;
  private static final EngineRunner AMPLE = new EngineRunner();

  @TempDir private Path directory;

  @BeforeAll
  static void tables() {
    AMPLE.run("create table parent (id int primary key)");
    AMPLE.run("insert into parent values (1)");
    AMPLE.run(
        "create table t (id int primary key, p int references parent on delete cascade, n int, v text)");
    AMPLE.run(
        "insert into t select g, 1, g % 7, repeat('x', 100000) from generate_series(1, 120) g");
  }

  private EngineRunner tight(long diskBytes) {
    return new EngineRunner(
        AMPLE.storage,
        new ProcessMemory(STATEMENT_BYTES, STATEMENT_BYTES, new SpillSpace(directory, diskBytes)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "delete from parent",
        "insert into t (id) select generate_series(1, 120) on conflict (id) do update set n = t.n",
        "select length(v) from (select * from t order by v, n limit 100) first"
      })
  void whatHasNoRoomIsRefused(String statement) {
    assertThatThrownBy(() -> tight(0).run(statement))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("53200"));
  }

  @Test
  void aMergeHoldsOnlyOneBatch() {
    tight(0)
        .run("merge into t using parent on p = parent.id when matched then update set n = n + 7");

    assertThat(AMPLE.run("select count(*) from t where n = id % 7 + 7")).containsExactly("120");
  }

  @Test
  void theFirstRowsAreSortedOnDiskIfNeedBe() {
    List<String> expected = AMPLE.run("select id from t order by n, id limit 100");
    assertThat(tight(1 << 30).run("select id from t order by v, n, id limit 100"))
        .isEqualTo(expected);
  }
}
