package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A schema change leaves its session in the same state, whether or not its table is large enough
/// for a job.
class JobOutcomeTest {
  private static final int MANY = 5_100;

  private final SessionRunner sql = new SessionRunner();

  private void createTable(int rows) {
    sql.run(
        """
        create table t as select i from generate_series(1, %d) i;
        create sequence a; create sequence b start 101
        """
            .formatted(rows));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, MANY})
  void theSessionHasTheValuesThatWereDrawn(int rows) {
    createTable(rows);
    sql.run("select nextval('a'), nextval('b')");

    sql.run("alter table t add n bigint default nextval('a')");
    assertThat(sql.run("select currval('a'), lastval(), currval('b')"))
        .containsExactly("%1$d,%1$d,101".formatted(rows + 1));

    sql.run("alter table t add s serial, add g int generated always as identity (start 11)");
    assertThat(sql.run("select currval('t_s_seq'), currval('t_g_seq'), lastval()"))
        .containsExactly("%d,%2$d,%2$d".formatted(rows, rows + 10));

    assertThat(
            sql.sqlState("alter table t alter i type int using nextval('b') * 0, add unique (i)"))
        .isEqualTo("23505");
    assertThat(sql.run("select currval('b') = last_value, lastval() = last_value from b"))
        .containsExactly("t,t");
    assertThat(sql.run("show jobs")).hasSize(rows == MANY ? 3 : 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, MANY})
  void otherStateOfTheSessionIsUsedAndKept(int rows) {
    createTable(rows);

    sql.run("alter table t alter i type int using case i when 2 then setval('a', 7) else i end");
    assertThat(sql.run("select currval('a')")).containsExactly("7");

    sql.run("select setseed(0.5)");
    var seeded = sql.run("select max(random()) from generate_series(1, %d)".formatted(rows));
    sql.run("select setseed(0.5)");
    sql.run("alter table t add r float8 default random()");
    assertThat(sql.run("select max(r) from t")).isEqualTo(seeded);

    sql.run("alter table t add check (i > 1 or pg_try_advisory_lock(1))");
    sql.run("alter table t add check (i > 1 or pg_try_advisory_xact_lock(1))");
    assertThat(sql.run("select pg_advisory_unlock(1)")).containsExactly("t");

    sql.run("create temporary sequence own");
    sql.run("alter table t alter i type bigint using nextval('own')");
    assertThat(sql.run("select currval('own')")).containsExactly(Integer.toString(rows));
  }

  @Test
  void valuesThatAnEarlierOwnerHasDrawnAreKept() {
    sql.run("create table t (i int primary key, v int); create sequence once");
    sql.run("insert into t select generate_series(1, %d)".formatted(MANY));
    sql.run("set job_rows_per_second = 9000");
    KeyRange runs = KeyRange.of(JobStore.runsPrefix());
    InMemoryStorage storage = sql.storage;
    AtomicInteger loaded = new AtomicInteger();
    storage.committing = key -> storage.passTime(runs.contains(key) ? 1 : 0);
    storage.loading =
        _ -> {
          // Each row has a ledger entry too, so the second run is interrupted.
          if (loaded.incrementAndGet() == 2 * MANY - 10) {
            storage.committing = _ -> storage.passTime(HlcTimestamp.packMillis(60_000));
            throw new HalcyonException(new Failure.Unavailable("the shard has no leader"));
          }
          if (loaded.get() > 2 * MANY - 10) {
            storage.committing = _ -> {};
          }
        };

    sql.run(
        "alter table t alter v type bigint using case i when 1 then nextval('once') else i end");

    assertThat(sql.run("select resumed from halcyon_jobs")).containsExactly("1");
    assertThat(sql.run("select currval('once'), lastval()")).containsExactly("1,1");
  }
}
