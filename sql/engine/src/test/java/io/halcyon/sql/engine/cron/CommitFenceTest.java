package io.halcyon.sql.engine.cron;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A session whose commits a lease bounds.
class CommitFenceTest {
  private final SessionRunner sql = new SessionRunner();
  private final SessionRunner fenced = new SessionRunner(sql.storage);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "insert into t values (0)",
        "begin; insert into t values (0); commit",
        "do $$ begin insert into t values (0); commit; raise 'not reached'; end $$",
        "create table u as table t",
        "create index on t (i)"
      })
  void nothingCommitsAfterTheLease(String statement) {
    sql.run("create table t as select i from generate_series(1, 6000) i");
    long until = sql.storage.now;
    fenced.session().engine().fenceCommits(() -> until);
    sql.storage.passTime(1);

    assertThat(fenced.sqlState(statement)).isEqualTo("40001");

    assertThat(sql.run("select count(*), to_regclass('u'), to_regclass('t_i_idx') from t"))
        .containsExactly("6000,NULL,NULL");
  }

  @Test
  void aLargeSchemaChangeIsNoJobThatCouldBeAdopted() {
    sql.run("create table t as select i from generate_series(1, 6000) i");
    fenced.session().engine().fenceCommits(() -> sql.storage.now);

    fenced.run("create index on t (i)");

    assertThat(sql.run("select to_regclass('t_i_idx'), count(*) from halcyon_jobs"))
        .containsExactly("t_i_idx,0");
  }
}
