package io.halcyon.sql.engine.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.SessionRunner;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// `ErasureIT` searches the disks for the other copies.
class SqlErasureTest {
  private final SessionRunner sql = new SessionRunner();
  private final DistributedSqlEngine engine = new EngineRunner(sql.storage).engine;

  private SqlErasure erasure() {
    return engine.erasure(Supplier::get);
  }

  @Test
  void aFailedJobLosesTheRowInItsErrorAndItsBackfillIsAwaited() {
    sql.run("create table t as select 'secret' as v from generate_series(1, 6000)");
    SqlErasure earlier = erasure();
    assertThat(sql.ask("alter table t add unique (v)").error()).isNotNull();
    assertThat(sql.storage.readSnapshot(JobStore::jobs).toString()).contains("secret");
    assertThat(earlier.hasEarlierShadowStorage()).isFalse();
    assertThat(erasure().hasEarlierShadowStorage()).isTrue();

    erasure().deleteCopies(engine.now());

    assertThat(sql.storage.readSnapshot(JobStore::jobs).toString())
        .contains("23505")
        .doesNotContain("secret");
  }

  @Test
  void aSampleFromBeforeAnErasureIsNotStored() {
    sql.run("create table t as select 'secret' as v");

    erasure().deleteCopies(Long.MAX_VALUE);

    assertThat(sql.ask("analyze t").error())
        .extracting(error -> error.sqlState())
        .isEqualTo("40001");
    assertThat(sql.run("select * from pg_stats where tablename = 't'")).isEmpty();
  }
}
