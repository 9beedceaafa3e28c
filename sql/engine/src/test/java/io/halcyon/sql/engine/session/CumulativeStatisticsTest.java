package io.halcyon.sql.engine.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.ReusableStatement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// The statistics views of one router.
class CumulativeStatisticsTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final AtomicLong millis = new AtomicLong(SystemClock.INSTANCE.millis());
  private final PhysicalClock clock =
      new PhysicalClock() {
        @Override
        public long millis() {
          return millis.incrementAndGet();
        }

        @Override
        public long monotonicNanos() {
          return SystemClock.INSTANCE.monotonicNanos();
        }
      };
  private final DistributedSqlEngine engine =
      new DistributedSqlEngine(storage, EngineConfig.DEFAULT, clock);
  private final SessionRunner sql = new SessionRunner(storage, engine, "test");

  private List<String> table(String name, String columns) {
    return sql.run(
        "select %s from pg_stat_user_tables where relname = '%s'".formatted(columns, name));
  }

  private List<String> index(String name) {
    return sql.run(
        "select idx_scan, idx_tup_read, idx_tup_fetch from pg_stat_user_indexes"
            + " where indexrelname = '%s'".formatted(name));
  }

  private static List<String> advice(SessionRunner session) {
    return session.run("select kind, statement from halcyon_index_advice order by 1, 2");
  }

  private void large(String name) {
    sql.run("create table %s (id int primary key, a int, b int)".formatted(name));
    sql.run("insert into %s select i, i, i %% 2 from generate_series(1, 6000) i".formatted(name));
  }

  @Test
  void statementsAreGroupedWithoutTheirConstants() {
    sql.run("create extension pg_stat_statements; create table t (id int primary key)");
    sql.run("select public.pg_stat_statements_reset()");
    sql.run("insert into t values (1), (2); INSERT INTO t VALUES (3), (-4)");
    assertThatThrownBy(() -> sql.run("insert into t values (1), (9)"))
        .hasMessageContaining("duplicate");
    sql.run("prepare p as select id from t where id > $1; execute p(0); execute p(2)");
    sql.run(ReusableStatement.of("delete from t", List.of()), () -> {});

    assertThat(
            sql.run(
                """
                select lower(left(query, 31)), calls, rows from public.pg_stat_statements
                join pg_roles r on r.oid = userid join pg_database d on d.oid = dbid
                where query !~ 'reset' and mean_exec_time between min_exec_time and max_exec_time
                  and abs(stddev_exec_time - (max_exec_time - min_exec_time) / 2) < 0.001 order by 1
                """))
        .containsExactly(
            "delete from t,1,4",
            "insert into t values ($1), ($2),2,4",
            "prepare p as select id from t w,2,4");
    assertThat(sql.run("select count(*), count(query) from pg_stat_statements(false)"))
        .containsExactly("5,0");
    sql.run(
        "select pg_stat_statements_reset(userid, dbid, queryid) from pg_stat_statements where calls = 1");
    assertThat(sql.run("select calls from pg_stat_statements where query !~ 'reset'"))
        .containsExactly("2", "2");
    assertThat(sql.run("select extversion from pg_extension where extname = 'pg_stat_statements'"))
        .containsExactly("1.10");
  }

  @Test
  void passwordsAreNeverKept() {
    sql.run("create role ada login password 'hunter2'");
    sql.run("do $$ begin alter role ada password 'hunter2'; end $$");
    assertThatThrownBy(() -> sql.run("alter role ada password \"hunter2\""))
        .isInstanceOf(SqlError.class);

    assertThat(sql.run("select query from pg_stat_statements order by 1"))
        .containsExactly("create role ada login password $1", "do $1");
  }

  @Test
  void aRoleSeesOnlyItsOwnTextsAndAdviceAndCannotReset() {
    sql.run("create role ada login; create table t (a int); create index on t (a)");
    sql.run("insert into t values (1)");
    SessionRunner ada = new SessionRunner(storage, engine, "ada");
    ada.run("select 1");

    assertThat(ada.run("select distinct query, queryid is null from pg_stat_statements order by 1"))
        .containsExactly("<insufficient privilege>,t", "select $1,f");
    assertThat(advice(ada)).isEmpty();
    for (String call : List.of("statements_reset()", "reset()", "reset_single_table_counters(1)")) {
      assertThatThrownBy(() -> ada.run("select pg_stat_" + call))
          .hasMessageContaining("permission denied");
    }
    sql.run("alter table t owner to ada");
    assertThat(advice(ada)).containsExactly("unused,DROP INDEX public.t_a_idx");
  }

  @Test
  void everyKindOfWriteCountsOnceItHasCommitted() {
    sql.run("create table t (id int primary key, a int)");
    sql.toCopy.add("1\t1\n2\t2\n3\t3\n".getBytes(UTF_8));
    sql.run("copy t from stdin");
    sql.run("update t set a = a + 1 where id = 1");
    sql.run("delete from t where id = 2");
    sql.run("update t set a = 0 where id = 99");
    sql.run("insert into t values (3, 0), (4, 0) on conflict (id) do update set a = 9");
    sql.run(
        "merge into t using (values (4), (5)) s (id) on s.id = t.id"
            + " when matched then delete when not matched then insert values (s.id)");
    sql.run("begin; delete from t; rollback");
    sql.run("create table loaded as select generate_series(1, 20000) i");

    assertThat(table("t", "n_tup_ins, n_tup_upd, n_tup_del, n_live_tup"))
        .containsExactly("5,2,2,3");
    assertThat(table("loaded", "n_tup_ins, idx_scan")).containsExactly("20000,NULL");
    assertThat(sql.run("select rows from pg_stat_statements where query ~ '^copy'"))
        .containsExactly("3");
    assertThat(sql.run("select tup_inserted from pg_stat_database where datname = 'halcyon'"))
        .containsExactly("20005");
  }

  @Test
  void scansCountTheRowsThatRoutersAndShardsRead() {
    large("t");
    large("u");
    sql.run("create index t_a on t (a)");
    sql.run("analyze");
    sql.run("explain select * from t where a = 1");
    sql.run(
        "select * from t where id = 1; select * from t where a < 4; select a from t where a = 9");
    sql.run("select count(*) from t where b = 1");
    sql.run("update t set b = 3 where b = 2");
    sql.run("select sum(t.b + u.b) from t join u using (id)");

    assertThat(index("t_pkey")).containsExactly("1,1,1");
    assertThat(index("t_a")).containsExactly("2,4,3");
    assertThat(sql.run("select pg_stat_get_numscans(unnest('{t_pkey,t_a}'::regclass[]))"))
        .containsExactly("1", "2");
    assertThat(table("t", "seq_scan, seq_tup_read, idx_scan, analyze_count"))
        .containsExactly("3,18000,3,1");
    assertThat(table("u", "seq_scan, seq_tup_read >= 6000")).containsExactly("1,t");
    sql.run("select pg_stat_reset_single_table_counters('t_a'::regclass)");
    assertThat(table("t", "seq_scan, idx_scan")).containsExactly("3,1");
  }

  @Test
  void foreignKeysAndInvertedAndVectorScansUseTheirIndexes() {
    sql.run(
        """
        create table p (id int primary key);
        create table c (p int references p on delete cascade, tags int[], v vector(2));
        create index c_p on c (p); create index c_tags on c using gin (tags);
        insert into p values (1)
        """);
    sql.run("insert into c select 1, array[i], array[i, i]::vector from generate_series(1, 500) i");
    sql.run("create index c_v on c using ivfflat (v vector_l2_ops) with (lists = 4)");
    assertThat(index("p_pkey")).containsExactly("1,1,1");

    sql.run("select * from c where tags @> '{7}'; select * from c order by v <-> '[1,1]' limit 1");
    sql.run("delete from p");

    assertThat(sql.run("select idx_scan from pg_stat_user_indexes where relname = 'c'"))
        .containsExactly("1", "1", "1");
    assertThat(table("c", "n_tup_del")).containsExactly("500");
  }

  @Test
  void theQueryOfAMaterializedViewCountsItsScans() {
    large("t");
    sql.run("create index t_a on t (a)");
    sql.run("create materialized view v as select * from t where a = 1");
    sql.run("refresh materialized view v");

    assertThat(index("t_a")).containsExactly("2,2,2");
    assertThat(table("t", "n_tup_ins")).containsExactly("6000");
    assertThat(table("v", "n_tup_ins")).containsExactly("2");
  }

  @Test
  void repeatedSelectiveScansAskForAnIndexUntilItExists() {
    large("t");
    for (int i = 0; i < 3; i++) {
      assertThat(advice(sql)).isEmpty();
      sql.run("select count(*) from t where a = 5; select count(*) from t where b = 1");
    }
    assertThat(advice(sql)).containsExactly("missing,CREATE INDEX ON public.t (a)");

    sql.run("create index on public.t (a)");
    assertThat(advice(sql)).containsExactly("unused,DROP INDEX public.t_a_idx");
    sql.run("select count(*) from t where a = 5");
    assertThat(advice(sql)).isEmpty();
  }

  @Test
  void indexesOfConstraintsAndOfSinglePartitionsAreNotCalledUnused() {
    sql.run(
        """
        create table p (id int primary key, code int unique, up int references p);
        create index on p (up); insert into p values (1);
        create table t (k int, a int, b int) partition by list (k);
        create table t1 partition of t for values in (1);
        create table t2 partition of t for values in (2);
        create index t_a on t (a); create index t_b on t (b)
        """);
    sql.run("select * from t where k = 1 and a = 1");

    assertThat(advice(sql)).containsExactly("unused,DROP INDEX public.t_b");
  }

  @Test
  void afterARestartAnIndexIsUndeterminedForADay() {
    sql.run("create table t (a int); create index on t (a)");
    SessionRunner restarted =
        new SessionRunner(
            storage, new DistributedSqlEngine(storage, EngineConfig.DEFAULT, clock), "test");
    restarted.run("insert into t values (1)");
    assertThat(advice(restarted)).containsExactly("undetermined,NULL");

    millis.addAndGet(Duration.ofDays(1).toMillis());
    assertThat(advice(restarted)).containsExactly("unused,DROP INDEX public.t_a_idx");
  }

  @Test
  void aRouterThatDoesNotCountSaysSo() {
    engine.counters().disable();
    SessionRunner uncounted = new SessionRunner(storage, engine, "test");
    uncounted.run("select 1");

    assertThat(uncounted.run("select * from pg_stat_statements")).isEmpty();
    assertThat(uncounted.notices)
        .containsExactly(
            "WARNING: statistics lack the counts of a router with router.sql.statistics=false");
  }

  @Test
  void monitoringToolsFindTheirViewsAndFunctions() {
    sql.run("create table t (id serial primary key)");
    sql.run("begin; rollback");
    assertThat(
            sql.run(
                """
                select xact_commit, xact_rollback, sessions, confl_lock, buffers_alloc, failed_count,
                  wal_bytes, d.stats_reset = pg_postmaster_start_time(), t.relname, indexrelname, s.relname
                from pg_stat_database d join pg_stat_database_conflicts using (datname), pg_stat_bgwriter,
                  pg_stat_archiver, pg_stat_wal, pg_statio_user_tables t, pg_statio_user_indexes,
                  pg_statio_user_sequences s where datname = current_database()
                """))
        .containsExactly("1,1,1,0,0,0,0,t,t,t_pkey,t_id_seq");
    assertThat(sql.run("select name from pg_settings where short_desc is null")).isEmpty();
    assertThat(
            sql.run(
                "select pg_lsn('1/a'), pg_wal_lsn_diff('1/a', '0/1'), pg_last_wal_replay_lsn()"))
        .containsExactly("1/A,4294967305,NULL");
    assertThat(
            sql.run(
                "select pg_wal_lsn_diff(pg_current_wal_lsn(), replay_lsn) from pg_stat_replication"))
        .isEmpty();
    assertThat(
            sql.run(
                """
                select max(l), min(l) + 15, 1 + min(l), max(l) - min(l), bool_and(l > '0/0')
                from unnest('{0/1,80000000/0}'::pg_lsn[]) l
                """))
        .containsExactly("80000000/0,0/10,0/2,9223372036854775807,t");
    for (String refused :
        List.of(
            "select pg_current_wal_lsn()",
            "create table l (at pg_lsn)",
            "select '0/1'::pg_lsn - 2",
            "select 'x'::pg_lsn")) {
      assertThatThrownBy(() -> sql.run(refused)).as(refused).isInstanceOf(SqlError.class);
    }
  }
}
