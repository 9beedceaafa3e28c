package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which statements are jobs, what they mean, and who knows of them. `SchemaJobsTest` has them
/// beside writers.
class JobsTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void table() {
    sql.run(
        "create table t as select i, timestamp '2024-07-01' as at from generate_series(1, 6000) i");
  }

  @Test
  void aJobGoesByItsSessionsSettings() {
    sql.run("set timezone = 'Asia/Tokyo'");
    sql.run("set app.tenant = 'seven'");
    sql.run(
        "alter table t alter at type timestamptz, add tenant text default current_setting('app.tenant')");
    assertThat(sql.run("select distinct at at time zone 'UTC', tenant from t"))
        .containsExactly("2024-06-30 15:00:00,seven");
    assertThat(sql.run("select status, rows_done, table_name from halcyon_jobs"))
        .containsExactly("succeeded,6000,t");
  }

  @Test
  void aLimitIsAWholeNumber() {
    assertThat(sql.ask("set job_rows_per_second = -1").error())
        .extracting(Answer.Failure::sqlState)
        .isEqualTo("22023");
  }

  @Test
  void whatIsQuickOrPartOfMoreIsNoJob() {
    sql.run("alter table t add more int default 1");
    sql.run("create index on t (i); create index on t (more)");
    sql.run("create table few as select 1 as i");
    sql.run("create index on few (i)");
    assertThat(sql.run("show jobs")).isEmpty();
  }

  @Test
  void aFailureIsToldToItsSessionAndKept() {
    assertThat(sql.ask("alter table t add unique (at)").error())
        .extracting(Answer.Failure::sqlState)
        .isEqualTo("23505");
    assertThat(sql.run("select status, error from halcyon_jobs"))
        .containsExactly("failed,could not create unique index \"t_at_key\"");
  }

  @Test
  void othersKnowNothingOfAJob() {
    sql.run("create index on t (i)");
    sql.run("create role other login");
    EngineRunner other = new EngineRunner(sql.storage).as("other");
    assertThat(other.run("show jobs")).isEmpty();
    assertThatThrownBy(() -> other.run("cancel job 1")).hasMessage("job 1 does not exist");
  }

  @Test
  void theSearchForOrphansOpensNoTransactionForAJobThatHasAnOwner() {
    Jobs jobs = new EngineRunner(sql.storage).engine.jobs();
    sql.storage.update(transaction -> {
      for (int id = 1; id <= 100; id++) {
        JobStore.putRun(transaction, id, JobRun.FIRST.leasedUntil(id == 7 ? 0 : Long.MAX_VALUE));
      }
    });
    InMemoryStorage.Counts counts = sql.storage.count();

    jobs.adoptOrphans();

    assertThat(counts.transactions).as("the search, and the expired job").isEqualTo(2);
    assertThat(sql.storage.readSnapshot(JobStore::runs).keySet()).hasSize(99).doesNotContain(7);
  }
}
