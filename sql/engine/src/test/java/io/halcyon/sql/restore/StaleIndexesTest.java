package io.halcyon.sql.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.Eventually;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EarlierForms;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.schemachange.IndexRebuilds;
import io.halcyon.sql.storage.StorageReads;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An earlier release has computed index entries with 7777 where this one computes with 1000.
class StaleIndexesTest {
  private static final String INVALID =
      "select indexrelname from halcyon_index_advice where kind = 'invalid' order by 1";
  private static final String FIND =
      "select id from t where n % 1000 = 1 and n in (1, 1001) order by id";

  private InMemoryStorage storage = new InMemoryStorage();

  private void createEarlier(String... statements) {
    SessionRunner earlier = new SessionRunner(storage);
    List.of(statements).forEach(earlier::run);
    EarlierForms.computedWith(storage, "7777", "1000");
  }

  private void createEarlierTable(String index) {
    createEarlier(
        "create table t (id int primary key, n int)",
        "insert into t values (1, 1), (2, 1001), (3, 1000)",
        "create index plain on t (id, n); create index sound on t ((n + 1))",
        index);
  }

  /// Starts a router on migrated data, and opens a session.
  private SessionRunner migrated() {
    DistributedSqlEngine engine = new EngineRunner(storage).engine;
    engine.followMigration(() -> 17);
    var _ = engine.admit("", "halcyon", true);
    return new SessionRunner(storage, engine, "halcyon");
  }

  private boolean submit() {
    var rebuilds = new IndexRebuilds(storage, new CatalogCache(storage), SystemClock.INSTANCE);
    rebuilds.expect();
    return rebuilds.submit();
  }

  private List<Job> jobs() {
    return storage.readSnapshot(JobStore::jobs);
  }

  /// A new router takes each step. The jobs run in turn, because this storage detects no conflicts.
  private void rebuild() {
    do {
      List<Job> waiting = Lists.filter(jobs(), job -> job.end() == null);
      waiting.forEach(job -> lease(job, Long.MAX_VALUE));
      for (Job job : waiting) {
        lease(job, 0);
        new EngineRunner(storage).engine.jobs().adoptOrphansSoon();
        Eventually.holds(
            job.statement(), () -> !storage.readSnapshot(JobStore::runs).containsKey(job.id()));
      }
    } while (submit());
  }

  private void lease(Job job, long until) {
    storage.update(
        transaction -> JobStore.putRun(transaction, job.id(), JobRun.FIRST.leasedUntil(until)));
  }

  private static void requireRebuilt(SessionRunner sql) {
    assertThat(sql.run(INVALID)).isEmpty();
    assertThat(sql.run("select indexrelid from pg_index where not indisvalid")).isEmpty();
    assertThat(sql.run("explain " + FIND).toString()).contains("Index").doesNotContain("pkey");
    assertThat(sql.run(FIND)).containsExactly("1", "2");
    sql.run(
        """
        select bt_index_check(i.indexrelid) from pg_index i join pg_class c on c.oid = i.indrelid
        where c.relkind = 'r' and c.relnamespace = 'public'::regnamespace
        """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create index i on t ((n % 7777))",
        "create index i on t (n) where n % 7777 = 1",
        "create unique index i on t ((n % 7777), id)",
        "alter table t add constraint i exclude ((n % 7777) with =, id with =)"
      })
  void aMigratedIndexIsNotReadUntilItIsRebuilt(String index) {
    createEarlierTable(index);
    assertThat(new SessionRunner(storage).run(FIND)).as("the stale entries").containsExactly("1");

    SessionRunner sql = migrated();
    assertThat(sql.run(INVALID)).containsExactly("i", "sound");
    assertThat(sql.run(FIND)).containsExactly("1", "2");
    sql.run("delete from t where id = 3");
    rebuild();

    requireRebuilt(sql);
    assertThat(migrated().run(INVALID)).isEmpty();
    assertThat(submit()).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          create unique index i on t ((n % 7777)) where id > 0                      | 23505
          alter table t add constraint i exclude ((n % 7777) with =) where (id > 0) | 23P01
          """)
  void aConstraintTakesNoNewKeyUntilItIsRebuilt(String index, String violation) {
    createEarlier(
        "create table t (id int primary key, n int, note text)",
        "insert into t values (1, 1001), (2, 7779), (3, 3)",
        index);
    SessionRunner sql = migrated();
    String duplicate = "insert into t values (4, 1)";
    String free = "insert into t values (4, 2)";

    assertThat(
            List.of(
                duplicate,
                free,
                duplicate + " on conflict do nothing",
                "update t set n = 1 where id = 3",
                "merge into t using (values (4)) s (id) on t.id = s.id when not matched then insert values (4, 1)"))
        .allSatisfy(write -> assertThat(sql.sqlState(write)).as(write).isEqualTo("55000"));
    sql.run("update t set note = 'same key'; insert into t values (-1, 1)");
    sql.run("delete from t where id = 3");
    rebuild();

    assertThat(sql.sqlState(duplicate)).isEqualTo(violation);
    sql.run(free);
    assertThat(sql.run("select id from t order by id")).containsExactly("-1", "1", "2", "4");
  }

  @Test
  void anIndexThatIsNoConstraintHoldsUpNoWriteAndStaysInDumps() {
    createEarlierTable("create index i on t ((n % 7777))");
    SessionRunner sql = migrated();

    sql.run("insert into t values (4, 2001); update t set n = 7 where id = 4");

    assertThat(
            sql.run(
                """
                select indexrelid::regclass::text from pg_index
                where indrelid = 't'::regclass and indisvalid and indisready order by 1
                """))
        .containsExactly("i", "plain", "sound", "t_pkey");
    rebuild();
    requireRebuilt(sql);
  }

  @Test
  void noPartitionIsPrunedByAKeyThatAnEarlierReleaseHasComputed() {
    new SessionRunner(storage)
        .run(
            """
            create table t (id int, n int) partition by list ((n % 7777));
            create table one partition of t for values in (1);
            create table rest partition of t default;
            insert into t values (1, 1), (2, 1001);
            """);
    EarlierForms.withoutRecordedSettings(storage);
    EarlierForms.computedWith(storage, "7777", "1000");
    SessionRunner sql = migrated();
    assertThat(sql.run(FIND)).containsExactly("1", "2");

    sql.run("update t set n = n");
    sql.run(
        """
        alter table t detach partition one; alter table t detach partition rest; drop table t;
        create table t (id int, n int) partition by list ((n % 1000));
        alter table t attach partition one for values in (1);
        alter table t attach partition rest default;
        """);
    assertThat(sql.run(FIND)).containsExactly("1", "2");
    assertThat(sql.run("explain " + FIND).toString()).contains("(partitions: one)");
  }

  @Test
  void aReadFromBeforeTheMigrationUsesNoStaleIndex() {
    createEarlierTable("create index i on t ((n % 7777))");
    long now = storage.readSnapshot(StorageReads::readTimestamp);
    long millis = HlcTimestamp.millisOf(now) + 1;
    storage.passTime(HlcTimestamp.packMillis(millis) - now);
    storage.passTime(HlcTimestamp.packMillis(1));
    String past = "begin as of system time '%s'".formatted(Instant.ofEpochMilli(millis));

    for (SessionRunner sql : List.of(migrated(), migrated())) {
      sql.run(past);
      assertThat(sql.run(FIND)).containsExactly("1", "2");
    }
  }

  @Test
  void noSessionOpensUntilTheIndexesAreInvalid() {
    createEarlierTable("create index i on t ((n % 7777))");
    storage.committing =
        _ -> {
          throw new HalcyonException(new Failure.Unavailable("the shard has no leader"));
        };
    assertThatThrownBy(this::migrated).hasMessageContaining("the shard has no leader");

    storage.committing = _ -> {};
    assertThat(migrated().run(FIND)).containsExactly("1", "2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          create unique index i on t ((n % 7777))                   | 23505
          alter table t add constraint i exclude ((n % 7777) with =) | 23P01
          create index i on t ((1 / (n % 7777)))                    | 22012
          """)
  void anIndexThatCannotBeRebuiltStaysInvalidAndKeepsAllRows(String index, String state) {
    createEarlierTable(index);
    SessionRunner sql = migrated();
    rebuild();

    assertThat(
            jobs().stream()
                .map(job -> Objects.requireNonNull(job.end()).problem())
                .filter(Objects::nonNull)
                .map(problem -> problem.error().sqlState()))
        .containsExactly(state);
    assertThat(sql.run("select id from t order by id")).containsExactly("1", "2", "3");
    assertThat(sql.run(FIND)).containsExactly("1", "2");
    assertThat(sql.run("select statement from halcyon_index_advice where kind = 'invalid'"))
        .containsExactly("REINDEX INDEX public.i");
  }

  @ParameterizedTest
  @ValueSource(strings = {"reindex index i", "reindex table t", "begin; reindex index i; commit"})
  void reindexMakesAnIndexValidOnceItsDuplicatesAreCorrected(String reindex) {
    createEarlierTable("create unique index i on t ((n % 7777))");
    SessionRunner sql = migrated();
    rebuild();

    sql.run("delete from t where id = 2");
    sql.run(reindex);

    assertThat(sql.run(INVALID)).isEmpty();
    assertThat(sql.sqlState("insert into t values (4, 2001)")).isEqualTo("23505");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPartitionedIndexIsValidWhenAllItsPartitionsAre(boolean byStatement) {
    createEarlier(
        "create table t (id int primary key, n int) partition by range (id)",
        "create table low partition of t for values from (0) to (2)",
        "create table high partition of t default partition by hash (id)",
        "create table rest partition of high for values with (modulus 1, remainder 0)",
        "insert into t values (1, 1), (2, 1001); create index on t ((n % 7777))");
    SessionRunner sql = migrated();
    assertThat(sql.run(INVALID)).hasSize(2);
    assertThat(sql.run(FIND)).containsExactly("1", "2");

    if (byStatement) {
      sql.run("reindex table t");
    } else {
      rebuild();
    }

    requireRebuilt(sql);
  }

  @Test
  void routersShareABoundedNumberOfJobsThatRunAsTheOwnerInEachDatabase() {
    new SessionRunner(storage).run("create database other");
    SessionRunner other = SessionRunner.inDatabase(storage, "other");
    other.run("create role ann; create table t (n int); alter table t owner to ann");
    for (int i = 0; i < 10; i++) {
      other.run("create index on t ((n + %d))".formatted(i));
    }
    var _ = migrated();

    assertThat(submit()).isTrue();
    assertThat(submit()).isFalse();
    assertThat(jobs()).hasSize(8).allMatch(job -> job.asker().user().equals("ann"));
    rebuild();

    assertThat(jobs()).hasSize(10);
    assertThat(other.run(INVALID)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheRestoreOfAnEarlierReleasesTableRebuildsItsIndexes(boolean whole) {
    createEarlierTable("create index i on t ((n % 7777))");
    RestoreScope scope = new RestoreScope(whole ? List.of() : List.of("t"), "", "");
    MemoryBackup backup = new MemoryBackup(storage);
    storage = new InMemoryStorage();

    assertThat(backup.restore(scope, storage)).singleElement().asString().contains("rebuilt");
    SessionRunner sql = new SessionRunner(storage);
    assertThat(sql.run(FIND)).containsExactly("1", "2");
    rebuild();
    requireRebuilt(sql);

    InMemoryStorage next = new InMemoryStorage();
    assertThat(new MemoryBackup(storage).restore(scope, next)).isEmpty();
    requireRebuilt(new SessionRunner(next));
  }
}
