package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.catalog.store.StorageIdAllocator.UnreferencedStorage;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.maintenance.BackgroundMaintenance;
import io.halcyon.sql.engine.transaction.ShadowStorageLeases;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many rows of new tables and indexes are written beside their transaction, and belong to it.
@Tag("slow")
class RowLoadTest {
  private static final int ROWS = 12_000;

  private final EngineRunner sql = new EngineRunner();

  @BeforeEach
  void table() {
    sql.run(
        "create table big as select i, i %% 100 as part from generate_series(1, %d) i"
            .formatted(ROWS));
  }

  private List<UnreferencedStorage> unused() {
    return sql.storage.readSnapshot(StorageIdAllocator::listUnreferenced);
  }

  @Test
  void aTableMadeOfAQueryHasItsRows() {
    assertThat(sql.run("select count(*), sum(i) from big")).containsExactly("12000,72006000");
    assertThat(unused()).isEmpty();
  }

  @Test
  void anInsertOfMoreThanFitsIsLoadedIntoAnEmptyTable() {
    sql.run("create table wide (i int unique, pad text)");
    String fill = "insert into wide (i, pad) select i %% %d, repeat('x', 2000) || i from big";
    assertThatThrownBy(() -> sql.run(fill.formatted(ROWS - 1))).hasMessageContaining("wide_i_key");
    assertThat(unused()).singleElement().matches(UnreferencedStorage::shadow);

    sql.run(fill.formatted(ROWS));

    assertThat(unused())
        .extracting(UnreferencedStorage::shadow)
        .containsExactlyInAnyOrder(true, false);
    assertThat(sql.run("select count(*), count(distinct i) from wide"))
        .containsExactly("12000,12000");
    assertThat(sql.run("select right(pad, 3) from wide where i = 77")).containsExactly("x77");
  }

  @Test
  void anInsertThatReadsItsOwnTableSeesNoneOfItsRows() {
    assertThat(
            sql.block(
                "create table own (i int primary key)",
                "insert into own select i from big where not exists (select from own where own.i = big.i - 6000)",
                "select count(*) from own"))
        .containsExactly("12000");
  }

  @Test
  void whatAnInsertHasLoadedMustHaveItsParents() {
    sql.run("alter table big add primary key (i)");
    String child = "create table child (i int references big)";
    assertThatThrownBy(() -> sql.block(child, "insert into child select i + 1 from big"))
        .hasMessageContaining("violates foreign key constraint");
    assertThat(
            sql.block(child, "insert into child select i from big", "select count(*) from child"))
        .containsExactly("12000");
  }

  @Test
  void parentsMayComeLaterInTheSameTableOrIfTheKeyIsDeferred() {
    String tree = "create table tree (i int primary key, up int references tree)";
    String fill = "insert into tree select i, %s from big";
    assertThatThrownBy(() -> sql.block(tree, fill.formatted("i + 1")))
        .hasMessageContaining("violates foreign key constraint");
    sql.block(tree, fill.formatted("nullif(i + 1, 12001)"));

    String leaf = "create table leaf (i int references tree initially deferred)";
    String leaves = "insert into leaf select i - 1 from big";
    assertThatThrownBy(() -> sql.block(leaf, leaves))
        .hasMessageContaining("violates foreign key constraint");
    sql.block(leaf, leaves, "insert into tree values (0)");
  }

  @Test
  void referencesToRowsThatAreYetToComeAreBounded() {
    ProcessMemory little =
        new ProcessMemory(1 << 20, 1 << 20, new SpillSpace(SpillSpace.systemDirectory(), 0));
    EngineRunner small = new EngineRunner(sql.storage, little);
    String tree = "create table tree (i int primary key, up int references tree)";
    assertThatThrownBy(() -> small.block(tree, "insert into tree select i, 1 from big"))
        .isInstanceOfSatisfying(
            SqlError.class,
            e -> assertThat(e.hint()).endsWith("add the foreign key after the load."));
    assertThat(little.bytes()).isZero();
  }

  @Test
  void anIndexFindsAllRows() {
    sql.run("create index big_part on big (part)");
    assertThat(sql.run("explain select * from big where part = 7").getFirst()).contains("big_part");
    assertThat(sql.run("select count(*), min(i), max(i) from big where part = 7"))
        .containsExactly("120,7,11907");
    sql.run("update big set part = 200 where i = 7");
    sql.run("delete from big where i = 107");
    assertThat(sql.run("select count(*), min(i) from big where part = 7"))
        .containsExactly("118,207");
    assertThat(unused()).isEmpty();
  }

  @Test
  void aPrimaryKeyIsAddedToManyRows() {
    sql.run("create index big_part on big (part)");
    sql.run("alter table big add primary key (i)");
    assertThat(sql.run("select part from big where i = 11999")).containsExactly("99");
    assertThat(sql.run("select count(*) from big where part = 7")).containsExactly("120");
    assertThatThrownBy(() -> sql.run("insert into big values (5, 5)"))
        .hasMessageContaining("duplicate key value violates unique constraint \"big_pkey\"");
  }

  @Test
  void aPrimaryKeyOfManyRowsIsReplaced() {
    sql.run("create index big_part on big (part)");
    sql.run("alter table big add primary key (i)");
    sql.run("alter table big drop constraint big_pkey, add primary key (part, i)");
    sql.run("insert into big values (5, 6)");
    assertThat(sql.run("select count(*), count(distinct i) from big"))
        .containsExactly("12001,12000");
    assertThat(sql.run("select count(*) from big where part = 6")).containsExactly("121");
  }

  @Test
  void aUniqueIndexIsRefusedWhereRowsAreEqual() {
    assertThatThrownBy(() -> sql.run("create unique index on big (part)"))
        .isInstanceOfSatisfying(
            SqlError.class,
            e -> {
              assertThat(e.message()).isEqualTo("could not create unique index \"big_part_idx\"");
              assertThat(e.detail()).endsWith("is duplicated.");
            });
    sql.run("create unique index on big (i)");
    assertThat(sql.run("select count(*) from big where i = 5")).containsExactly("1");
  }

  @Test
  void theTransactionSeesWhatItHasLoaded() {
    assertThat(
            sql.block(
                "create table copy as select * from big",
                "create index copy_part on copy (part)",
                "delete from copy where i <= 100",
                "select count(*), min(i) from copy where part = 7"))
        .containsExactly("119,107");
    assertThat(sql.run("select count(*) from copy")).containsExactly("11900");
  }

  @Test
  void whatIsRolledBackIsRemovedLater() {
    assertThatThrownBy(
            () -> sql.block("create index big_part on big (part)", "select 1 / (i - i) from big"))
        .isInstanceOf(SqlError.class);
    assertThat(sql.run("select count(*) from big where part = 7")).containsExactly("120");
    assertThat(unused()).singleElement().satisfies(draft -> assertThat(draft.shadow()).isTrue());
    UnreferencedStorage draft = unused().getFirst();
    assertThat(sql.storage.committed().subMap(draft.start(), draft.end())).hasSize(ROWS);
    sql.storage.now += 1L << 60;
    assertThat(sql.maintenance().removeUnused()).isEqualTo(1);
    assertThat(sql.storage.committed().subMap(draft.start(), draft.end())).isEmpty();
    assertThat(unused()).isEmpty();
  }

  @Test
  void aDraftIsKeptWhileItsTransactionRenewsIt() {
    try (ShadowStorageLeases shadowStorage =
        new ShadowStorageLeases(sql.storage, sql.engine.memory())) {
      shadowStorage.add(StorageIdAllocator.allocateShadow(sql.storage, StorageLocation.SPREAD));
      for (int i = 0; i < 3; i++) {
        shadowStorage.renew();
        sql.storage.now += HlcTimestamp.packMillis(StorageIdAllocator.LIFETIME_MILLIS - 1);
        assertThat(sql.maintenance().removeUnused()).isZero();
      }
    }
    sql.storage.now += HlcTimestamp.packMillis(1);
    assertThat(sql.maintenance().removeUnused()).isEqualTo(1);
  }

  @Test
  void whatIsDroppedMayBeReadUntilItWasFirstSeenSo() {
    sql.run("drop table big");
    UnreferencedStorage dropped = unused().getFirst();
    assertThat(dropped.at()).isEqualTo(Long.MAX_VALUE);
    assertThat(StorageIdAllocator.withDropTimestamp(sql.storage, dropped, 77).at()).isEqualTo(77);
    var _ = StorageIdAllocator.withDropTimestamp(sql.storage, dropped, 99);
    assertThat(unused()).extracting(UnreferencedStorage::at).containsExactly(77L);
  }

  @Test
  void whatIsDroppedIsRemovedThoughNobodyUsesSql() {
    sql.run("drop table big");
    FakeClock clock = new FakeClock();
    BackgroundMaintenance idle = sql.newMaintenance(clock);
    idle.removeUnusedIfIdle();
    assertThat(unused()).hasSize(1);
    clock.advance(Duration.ofMinutes(2));
    idle.removeUnusedIfIdle();
    assertThat(unused()).isEmpty();
  }

  @Test
  void aDraftThatWasGivenUpCannotBeCommitted() {
    int number = StorageIdAllocator.allocateShadow(sql.storage, StorageLocation.SPREAD);
    UnreferencedStorage draft = unused().getFirst();
    sql.storage.update(transaction -> StorageIdAllocator.abandon(transaction, draft));
    assertThatThrownBy(() ->
            sql.storage.update(transaction -> StorageIdAllocator.publish(transaction, number)))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("40001"));
  }

  @Test
  void advisoryLocksAreNotTakenForWhatWasDropped() {
    sql.run("select pg_advisory_lock(0, 1), pg_advisory_lock(1, 42), pg_advisory_lock(7)");
    assertThat(sql.maintenance().removeUnused()).isZero();
    assertThat(new EngineRunner(sql.storage).run("select count(*) from big"))
        .containsExactly("12000");
  }

  @Test
  void noTwoKindsOfKeysBesideTheCatalogBeginAlike() {
    assertThat(CatalogIndex.values())
        .extracting(index -> ByteBuffer.wrap(index.key().toBytes()))
        .doesNotHaveDuplicates();
  }

  @Test
  void advisoryLocksThatEarlierVersionsHaveLeftAmongTheDroppedAreLeftAlone() {
    byte[] lock =
        new KeyEncoder()
            .tablePrefix(1, 8)
            .appendInt4(1, KeyOrder.ASC_NULLS_LAST)
            .appendInt8(42, KeyOrder.ASC_NULLS_LAST)
            .distributedBy(0, 0)
            .toBytes();
    sql.storage.update(transaction -> transaction.put(lock, new byte[17]));
    assertThat(sql.maintenance().removeUnused()).isZero();
    assertThat(new EngineRunner(sql.storage).run("select count(*) from big"))
        .containsExactly("12000");
  }

  @Test
  void droppedRowsAreRemovedLater() {
    sql.run("create index big_part on big (part)");
    int keys = sql.storage.committed().size();
    sql.run("drop index big_part");
    sql.run("truncate big");
    assertThat(sql.run("select count(*) from big")).containsExactly("0");
    assertThat(unused()).hasSize(2);
    assertThat(sql.maintenance().removeUnused()).isEqualTo(2);
    assertThat(sql.storage.committed().size()).isLessThan(keys - 2 * ROWS + 50);
  }
}
