package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.session.NamedObjectMap;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.statement.Prepared;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlanCostsTest {
  private static final SessionRunner SQL = new SessionRunner();

  @BeforeAll
  static void tables() {
    SQL.run(
        """
        create table t (id int primary key, a int, b int);
        insert into t select i, i % 20, i from generate_series(1, 1000) i;
        create function admin() returns boolean stable language plpgsql
          as $$ begin return current_setting('app.admin')::boolean; end $$
        """);
    SQL.run("analyze");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select id from t where admin() or id = 7",
        "select id from t where id = 7 or admin() for update",
        "update t set b = b where admin() or id = 7 returning id"
      })
  void aStableOperandOfADisjunctionKeepsTheIndex(String statement) {
    SQL.run("set app.admin = true");
    assertThat(SQL.run(statement)).hasSize(1000);
    SQL.run("set app.admin = false");
    InMemoryStorage.Counts counts = SQL.storage.count();
    assertThat(SQL.run(statement)).containsExactly("7");
    assertThat(counts.rowsRead).isLessThan(20);
  }

  @Test
  void aCachedPlanTakesMemoryIfThereIsAny() {
    assertThat(bytesOfPlan(1 << 20)).isPositive();
    assertThat(bytesOfPlan(0)).isZero();
  }

  private static long bytesOfPlan(long free) {
    // One tenant gets nine tenths of the pool.
    long size = 900_000;
    PreparedMemory memory = new PreparedMemory(1_000_000 + free);
    SqlSession session = new SessionRunner(memory, Map.of()).session();
    long before = memory.bytes();
    Prepared prepared =
        Objects.requireNonNull(
            session.prepare(Scripts.parse("select 1").statements().getFirst(), List.of()));
    NamedObjectMap<Prepared> kept = session.named().createPortals(_ -> {});
    kept.put("s", prepared, size - before);
    prepared.chargePlansTo(kept.extraMemory("s"));
    session.open(prepared, new Object[0], false).close();
    long taken = memory.bytes() - size;
    assertThat(kept.remove("s")).isSameAs(prepared);
    assertThat(memory.bytes()).isEqualTo(before);
    return taken;
  }
}
