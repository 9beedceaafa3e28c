package io.halcyon.sql.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.catalog.CatalogIndex;
import io.halcyon.sql.catalog.StorageNumbers;
import io.halcyon.sql.catalog.StorageNumbers.Unused;
import io.halcyon.sql.error.SqlError;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Many rows of new tables and indexes are written beside their transaction, and belong to it.
class RowLoadTest {
  private static final int ROWS = 12_000;

  private final EngineRunner sql = new EngineRunner();

  @BeforeEach
  void table() {
    sql.run(
        "create table big as select i, i %% 100 as part from generate_series(1, %d) i"
            .formatted(ROWS));
  }

  private List<Unused> unused() {
    return sql.storage.look(StorageNumbers::all);
  }

  @Test
  void aTableMadeOfAQueryHasItsRows() {
    assertThat(sql.run("select count(*), sum(i) from big")).containsExactly("12000,72006000");
    assertThat(unused()).isEmpty();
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
    assertThat(unused()).singleElement().satisfies(draft -> assertThat(draft.draft()).isTrue());
    Unused draft = unused().getFirst();
    assertThat(sql.storage.committed.subMap(draft.start(), draft.end())).hasSize(ROWS);
    sql.storage.now += 1L << 60;
    assertThat(sql.engine.upkeep().removeUnused()).isEqualTo(1);
    assertThat(sql.storage.committed.subMap(draft.start(), draft.end())).isEmpty();
    assertThat(unused()).isEmpty();
  }

  @Test
  void aDraftThatWasGivenUpCannotBeCommitted() {
    int number = StorageNumbers.draft(sql.storage);
    Unused draft = unused().getFirst();
    sql.storage.change(transaction -> StorageNumbers.giveUp(transaction, draft));
    assertThatThrownBy(
            () -> sql.storage.change(transaction -> StorageNumbers.publish(transaction, number)))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("40001"));
  }

  @Test
  void advisoryLocksAreNotTakenForWhatWasDropped() {
    sql.run("select pg_advisory_lock(0, 1), pg_advisory_lock(1, 42), pg_advisory_lock(7)");
    assertThat(sql.engine.upkeep().removeUnused()).isZero();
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
    sql.storage.change(transaction -> transaction.put(lock, new byte[17]));
    assertThat(sql.engine.upkeep().removeUnused()).isZero();
    assertThat(new EngineRunner(sql.storage).run("select count(*) from big"))
        .containsExactly("12000");
  }

  @Test
  void droppedRowsAreRemovedLater() {
    sql.run("create index big_part on big (part)");
    int keys = sql.storage.committed.size();
    sql.run("drop index big_part");
    sql.run("truncate big");
    assertThat(sql.run("select count(*) from big")).containsExactly("0");
    assertThat(unused()).hasSize(2);
    assertThat(sql.engine.upkeep().removeUnused()).isEqualTo(2);
    assertThat(sql.storage.committed.size()).isLessThan(keys - 2 * ROWS + 50);
  }
}
