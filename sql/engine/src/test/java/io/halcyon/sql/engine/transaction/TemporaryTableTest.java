package io.halcyon.sql.engine.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What `SessionAnswerTest` does not ask PostgreSQL about temporary tables.
class TemporaryTableTest {
  private static byte[] key(int row) {
    return new KeyEncoder()
        .tablePrefix(-1, 1)
        .appendInt4(row, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }

  @Test
  void whoMayMakeNothingMayMakeTemporaryTables() {
    EngineRunner sql = new EngineRunner();
    sql.run("create role ann login");
    EngineRunner ann = sql.as("ann");
    assertThatThrownBy(() -> ann.run("create table own (id int)"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("42501"));
    ann.run("create temporary table own (id int primary key)");
    ann.run("insert into own values (1), (2)");
    ann.run("delete from own where id = 1");
    assertThat(ann.run("select * from own")).containsExactly("2");
    ann.run("drop table own");
    assertThatThrownBy(() -> ann.run("select * from own"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("42P01"));
  }

  @Test
  void noTableBecomesOneOrCeasesToBeOne() {
    EngineRunner sql = new EngineRunner();
    sql.run("create table stored (id int)");
    sql.run("create temporary table own (id int)");
    for (String move : List.of("stored set schema pg_temp", "own set schema public")) {
      assertThatThrownBy(() -> sql.run("alter table " + move))
          .hasMessage("cannot move objects into or out of temporary schemas");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "create type pg_temp.mood as enum ('ok'), 0A000",
    "create table t (id int generated always as identity (sequence name pg_temp.s)), 0A000",
    "create sequence s owned by own.id, 55000",
    "alter schema pg_temp rename to lasting, 3F000",
  })
  void nothingThatLastsIsTiedToThem(String statement, String state) {
    EngineRunner sql = new EngineRunner();
    sql.run("create temporary table own (id int)");
    assertThatThrownBy(() -> sql.run(statement))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state));
  }

  @Test
  void theirColumnsMayBeOfUsersTypes() {
    EngineRunner sql = new EngineRunner();
    sql.run("create table stored (id int)");
    sql.run("create type mood as enum ('ok')");
    sql.run("create temporary table own as select 1 id, 'ok'::mood");
    sql.run("analyze stored");
    sql.run("drop type mood cascade");
    assertThat(sql.run("select * from own")).containsExactly("1");
  }

  @Test
  void nothingOfThemIsStored() {
    EngineRunner sql = new EngineRunner();
    sql.run("create table stored (id int primary key)");
    long version = sql.engine.catalog().version();
    sql.run("create temporary table own as select i from generate_series(1, 100) i");
    sql.run("create index on own (i)");
    sql.run("truncate own");
    sql.run("drop table own");
    assertThat(sql.engine.catalog().version()).isEqualTo(version);
    // The storage id of a temporary table is negative.
    assertThat(sql.storage.committed().keySet())
        .noneMatch(key -> key[0] == StoredKey.SQL && key[1] < 0);
  }

  @Test
  void theirMemoryIsBounded() {
    TemporaryRows rows =
        new TemporaryRows(
            new ProcessMemory(1 << 20, 10_000, new SpillSpace(SpillSpace.systemDirectory(), 0)));
    rows.put(key(0), new byte[4_000]);
    rows.commit();
    assertThatThrownBy(() -> rows.put(key(1), new byte[6_000]))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("53200"));
    rows.rollback();
    rows.put(key(1), new byte[5_000]);
    rows.putDerived(key(1), null);
    rows.rollback();
    rows.putDerived(key(0), null);
    rows.commit();
    rows.put(key(1), new byte[9_000]);
    assertThat(rows.get(List.of(key(0), key(1)))).hasSize(2).element(0).isNull();
  }

  @Test
  void thoseOfAllSessionsShareTheirRoutersMemory() {
    ProcessMemory memory =
        new ProcessMemory(1 << 20, 1 << 20, new SpillSpace(SpillSpace.systemDirectory(), 0));
    TemporaryRows first = new TemporaryRows(memory);
    TemporaryRows second = new TemporaryRows(memory);
    first.put(key(0), new byte[400_000]);
    first.commit();
    assertThatThrownBy(() -> second.put(key(0), new byte[400_000]))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("53200"));

    first.put(key(0), new byte[10]);
    first.commit();
    second.put(key(0), new byte[400_000]);
    second.rollback();
    first.clear();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void soDoTheirDefinitions() {
    String create =
        "create temporary table large (a text default '%s')".formatted("x".repeat(400_000));
    SpillSpace none = new SpillSpace(SpillSpace.systemDirectory(), 0);
    ProcessMemory ample = new ProcessMemory(1 << 30, 1 << 20, none);
    new EngineRunner(new InMemoryStorage(), ample).run(create);
    assertThat(ample.bytes()).isGreaterThan(400_000);
    // Temporary tables may use half of the pool, which holds one such definition but not two.
    ProcessMemory memory = new ProcessMemory(3 * ample.bytes(), 1 << 20, none);
    EngineRunner first = new EngineRunner(new InMemoryStorage(), memory);
    EngineRunner second = new EngineRunner(new InMemoryStorage(), memory);
    first.run(create);
    first.run("select 1 from large");
    assertThatThrownBy(() -> second.run(create))
        .hasMessage("temporary tables take too much memory");
    second.rollback();

    first.run("drop table large");
    second.run(create + " on commit drop");
    assertThatThrownBy(() -> second.block(create, "select 1 / 0")).hasMessage("division by zero");
    second.rollback();
    assertThat(memory.bytes()).isLessThan(1_000);
  }
}
