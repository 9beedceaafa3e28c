package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Functions that change something are called as often as in PostgreSQL 15, and for the same rows.
class EffectsTest {
  private final SessionRunner session = new SessionRunner();

  @BeforeEach
  void fill() {
    session.run("create sequence s; create table t (id int primary key, n int)");
    session.run("insert into t select i, 3000 - i from generate_series(1, 3000) i");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "select nextval('s') from t limit 2 | 2",
        "select nextval('s') from generate_series(1, 50) limit 2 offset 3 | 5",
        "select nextval('s') from t limit 1500 | 1500",
        "select nextval('s') from t order by id desc limit 2 | 2",
        "select nextval('s') from t order by n limit 2 | 2",
        "select nextval('s') from t order by n + id % 7 limit 1100 | 1100",
        "select nextval('s'), count(*) from t group by n % 9 order by 2 limit 2 | 2",
        "select nextval('s') from t a join t b on a.id = b.n limit 2 | 2",
        "select nextval('s') from t order by 1 limit 2 | 3000",
        "select id from t where nextval('s') % 3 = 0 limit 2 | 6",
        "select id from t where nextval('s') % 3 = 0 order by id limit 2 | 6",
        "select id from t where nextval('s') % 3 = 0 order by n limit 2 | 3000",
        "select * from (select nextval('s') v from t) x where v % 3 = 0 limit 2 | 6",
        "select * from (select nextval('s') v from t) x limit 2 | 2",
        "with recursive r (v) as (select 0::int8 union all select nextval('s') from r where v < 99) select * from r limit 3 | 2",
        "select exists (select from t where nextval('s') % 3 = 0) | 3",
      })
  void notForRowsThatNobodyTakes(String query, String calls) {
    session.run(query);
    assertThat(session.run("select currval('s')")).containsExactly(calls);
  }

  @Test
  void inTheOrderOfTheResult() {
    assertThat(
            session.run(
                "select nextval('s'), id, (select x.id + n from t x where x.id = t.id) from t where id <= 3 order by n"))
        .containsExactly("1,3,3000", "2,2,3000", "3,1,3000");
  }

  @Test
  void rowByRowWhereOneSeesWhatAnotherDoes() {
    assertThat(session.run("select nextval('s'), currval('s') from generate_series(1, 2)"))
        .containsExactly("1,1", "2,2");
    assertThat(
            session.run(
                "select count(distinct at), bool_and(at > now())"
                    + " from (select pg_sleep_for('5 ms'), clock_timestamp() at from t where id < 4) x"))
        .containsExactly("3,t");
  }

  @Test
  void aLimitEndsARecursionThatHasNoEnd() {
    assertThat(
            session.run(
                "with recursive r (n) as (select 1 union all select n + 1 from r) select n from r limit 3"))
        .containsExactly("1", "2", "3");
  }

  @Test
  void aQueueOfAdvisoryLocksTakesOneTask() {
    assertThat(session.run("select id from t where pg_try_advisory_lock(id) order by id limit 1"))
        .containsExactly("1");
    assertThat(session.run("select pg_advisory_unlock(1), pg_advisory_unlock(2)"))
        .containsExactly("t,f");
  }

  @Test
  void theClockRisesByMicrosecondsAndDoesNotRunAhead() {
    String[] found =
        session
            .run(
                """
                select count(*) filter (where at <= before), extract(epoch from max(at)) * 1000 from (
                  select at, lag(at) over (order by n) as before
                  from (select n, clock_timestamp() at from generate_series(1, 20000) n) a) b
                """)
            .getFirst()
            .split(",");
    assertThat(found[0]).isEqualTo("0");
    assertThat(Double.parseDouble(found[1])).isLessThan(SystemClock.INSTANCE.millis() + 1.0);
  }
}
