package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.engine.dml.RowLoad;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A backfill reads each row once, and loads its entries in as few sorted runs as memory and disk
/// space allow.
class SortedBackfillTest {
  private static final int ROWS = 6_000;
  private static final String ROWS_QUERY =
      "select i, i * 7919 %% 10007, 'k' || i %% 100 from generate_series(1, %d) i".formatted(ROWS);

  /// With this limit a sort buffer has 16 KiB, and a run half a MiB.
  private static final int STATEMENT_BYTES = 128 << 10;

  private final InMemoryStorage storage = new InMemoryStorage();
  private final EngineRunner sql = new EngineRunner(storage);
  private final List<byte[]> loaded = new ArrayList<>();

  @TempDir Path directory;

  private void createTable(String definition) {
    sql.block(definition, "insert into t " + ROWS_QUERY);
    storage.loading = loaded::add;
  }

  private void createTable() {
    createTable("create table t (id int primary key, v int, s text)");
  }

  private ProcessMemory littleMemory(long diskBytes) {
    return new ProcessMemory(1 << 30, STATEMENT_BYTES, new SpillSpace(directory, diskBytes));
  }

  private SessionRunner session(ProcessMemory memory) {
    return new SessionRunner(storage, new EngineRunner(storage, memory).engine, "test");
  }

  /// Returns the number of ascending runs of the loaded keys.
  private int runs() {
    int runs = 1;
    for (int i = 1; i < loaded.size(); i++) {
      runs += Arrays.compareUnsigned(loaded.get(i - 1), loaded.get(i)) < 0 ? 0 : 1;
    }
    return runs;
  }

  private void checkIndexes() {
    assertThat(
            sql.run(
                "select bt_index_check(indexrelid) from pg_index join pg_class c on c.oid = indrelid"
                    + " where relkind = 'r' and relnamespace = 'public'::regnamespace"))
        .isNotEmpty();
  }

  private void assertReadsOnceAndSortsOnce(String statement) {
    ProcessMemory memory = littleMemory(1 << 30);
    SessionRunner builder = session(memory);
    loaded.clear();
    InMemoryStorage.Counts counts = storage.count();

    builder.run(statement);

    // Scans begin at the router, and the shards may first check whether the table is large.
    assertThat(counts.rowsRead).as(statement).isLessThan(ROWS / 2);
    assertThat(counts.rowsEvaluated + counts.rowsRead)
        .as(statement)
        .isBetween((long) ROWS, ROWS + RowLoad.ROWS_MIN + 500L);
    assertThat(loaded).as(statement).hasSizeGreaterThanOrEqualTo(ROWS / 2);
    assertThat(runs()).as(statement).isOne();
    assertThat(memory.space().written()).isPositive();
    assertThat(memory.space().bytes()).isZero();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void aFailedCopyReleasesItsMemoryAndItsFiles() {
    ProcessMemory memory = littleMemory(1 << 30);
    SessionRunner loader = session(memory);
    for (int id = 3 * ROWS; id > 0; id--) {
      loader.toCopy.add((id + "\n").getBytes(StandardCharsets.UTF_8));
    }
    loader.toCopy.add("no number\n".getBytes(StandardCharsets.UTF_8));

    assertThatThrownBy(() -> loader.run("create table t (id int primary key); copy t from stdin"))
        .hasMessageContaining("no number");

    assertThat(memory.space().written()).isPositive();
    assertThat(memory.space().bytes()).isZero();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void everyKindOfIndexIsReadOnceAndSortedOnce() {
    createTable();
    for (String statement :
        List.of(
            "alter table t alter v type bigint",
            "alter table t add n serial",
            "create index plain on t (s)",
            "create unique index on t (v)",
            "create index on t (v) where id % 2 = 0",
            "create index on t (upper(s), (v % 7))",
            "create index on t using gin ((array[v, id]))",
            "create index concurrently on t (v desc)",
            "alter table t add unique (s, v), add unique (v, s)",
            "create index on t (s, v); select 1",
            "update t set v = v where id = 0; create index on t (s desc)")) {
      assertReadsOnceAndSortsOnce(statement);
    }
    checkIndexes();
  }

  @Test
  void aPrimaryKeyAndARebuiltIndexAreReadOnceAndSortedOnce() {
    createTable("create table t (id int, v int, s text)");

    assertReadsOnceAndSortsOnce("alter table t add primary key (v)");
    assertReadsOnceAndSortsOnce("create index by_s on t (s)");
    assertReadsOnceAndSortsOnce("reindex index by_s");
    assertReadsOnceAndSortsOnce("reindex table t");
    checkIndexes();
  }

  @Test
  void parentsThatDoNotFitInMemoryAreLookedUp() {
    createTable();
    ProcessMemory memory = littleMemory(0);
    SessionRunner changer = session(memory);
    sql.run("create table c as select id from t");
    storage.keysRead.set(0);

    changer.run("alter table c add foreign key (id) references t");

    assertThat(storage.keysRead.get()).isGreaterThan(ROWS / 2);
    assertThat(changer.sqlState("alter table t add foreign key (v) references t"))
        .isEqualTo("23503");
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void aPartitionIsReadOnceAndSortedOnce() {
    sql.run("create table t (id int, v int, s text) partition by range (id)");
    sql.run("create table empty partition of t for values from (-9) to (0)");
    createTable("create table whole partition of t default");

    assertReadsOnceAndSortsOnce("create index on t (s)");
    assertReadsOnceAndSortsOnce("alter table t add primary key (v, id)");
    checkIndexes();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "delete from t where id = 0; "})
  void withoutDiskSpaceTheRunsAreShorter(String before) {
    createTable();
    EngineRunner builder = new EngineRunner(storage, littleMemory(0));
    InMemoryStorage.Counts counts = storage.count();

    builder.block((before + "create unique index on t (v)").split("; "));

    // The shards first count the rows, in pages of 70.
    assertThat(counts.rowsEvaluated).isLessThan(ROWS + RowLoad.ROWS_MIN + 70);
    assertThat(loaded).hasSize(ROWS);
    assertThat(runs()).isBetween(3, 10);
    checkIndexes();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          create unique index x on t (v)                          | (v)=(-1)
          create unique index x on t (lower(s), abs(v))           | (lower(s), abs(v))=(same, 1)
          create unique index x on t (s collate "und-x-icu", v)   | (s, v)=(Same, -1)
          alter table t drop constraint t_pkey, add constraint x primary key (v) | (v)=(-1)
          alter table t alter v type text using v * 2, add constraint x unique (v) | (v)=(-2)
          alter table t add n serial, add constraint x unique (v) | (v)=(-1)
          """)
  void aDuplicateIsNamedWithinARunAndAcrossRuns(String statement, String key) {
    createTable();
    sql.run("update t set v = -1, s = 'Same' where id in (10, 5990)");
    for (long diskBytes : new long[] {1 << 30, 0}) {
      for (String before : List.of("", "delete from t where id = 0; ")) {
        ProcessMemory memory = littleMemory(diskBytes);
        EngineRunner builder = new EngineRunner(storage, memory);

        assertThatThrownBy(() -> builder.block((before + statement).split("; ")))
            .isInstanceOfSatisfying(
                SqlError.class,
                e -> {
                  assertThat(e.sqlState()).isEqualTo("23505");
                  assertThat(e.message()).isEqualTo("could not create unique index \"x\"");
                  assertThat(e.detail()).isEqualTo("Key " + key + " is duplicated.");
                });
        assertThat(memory.space().bytes()).isZero();
      }
    }
  }

  /// Fails the load of a key, and lets the job's lease expire afterwards.
  private void interruptAt(int count) {
    KeyRange runs = KeyRange.of(JobStore.runsPrefix());
    // Each checkpoint gets a timestamp of its own.
    storage.committing = key -> storage.passTime(runs.contains(key) ? 1 : 0);
    storage.loading =
        key -> {
          loaded.add(key);
          if (loaded.size() == count) {
            storage.committing = _ -> storage.passTime(HlcTimestamp.packMillis(60_000));
            throw new HalcyonException(new Failure.Unavailable("the shard has no leader"));
          }
          if (loaded.size() > count) {
            storage.committing = _ -> {};
          }
        };
  }

  @Test
  void aResumedJobRepeatsOnlyItsInterruptedRun() {
    createTable();
    interruptAt(ROWS - 1_000);

    session(littleMemory(0)).run("create unique index on t (v)");

    assertThat(sql.run("select resumed, rows_done from halcyon_jobs")).containsExactly("1," + ROWS);
    assertThat(loaded).hasSizeBetween(ROWS + 1, ROWS + 1_000);
    checkIndexes();
  }

  @Test
  void insertedRowsPassUnsortedWhileTheyAscend() {
    storage.loading = loaded::add;
    ProcessMemory memory =
        new ProcessMemory(1 << 30, 512 << 10, new SpillSpace(directory, 1 << 30));
    EngineRunner loader = new EngineRunner(storage, memory);
    String rows = "insert into %s select i, i * 7919 %% 10007 from generate_series(1, 6000) i";

    loader.block("create table a (id int primary key, v int)", rows.formatted("a"));
    assertThat(memory.space().written()).isZero();
    loader.block("create table b (id int primary key, v int unique)", rows.formatted("b"));
    loader.block("create table c (id int, v int primary key)", rows.formatted("c"));
    loader.block("create table d (id int, v int)", rows.formatted("d"));

    assertThat(loaded).hasSize(5 * ROWS);
    assertThat(runs()).isOne();
  }

  /// The memory limit leaves room for the hashes of 4,096 keys.
  @Test
  void ascendingKeysAreNotLookedUpWhenTheirHashesAreDiscarded() {
    EngineRunner loader = new EngineRunner(storage, littleMemory(1 << 30));
    String table = "create table a (id int primary key)";
    String rows = "insert into a select i %% %d from generate_series(0, 11999) i";
    assertThatThrownBy(() -> loader.block(table, rows.formatted(11_999)))
        .hasMessageContaining("duplicate key value");
    InMemoryStorage.Counts counts = storage.count();

    loader.block(table, rows.formatted(12_000));

    assertThat(counts.rowsRead).isLessThan(100);
  }
}
