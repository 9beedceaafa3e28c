package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What `ctid` guarantees beyond the recorded answers of PostgreSQL.
class RowIdentifiersTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void createTable() {
    sql.run("create table t (id int primary key, v int); insert into t values (1, 0), (2, 0)");
  }

  private String lookup() {
    return "select id from t where ctid = '%s'"
        .formatted(sql.run("select ctid from t where id = 1").getFirst());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update t set v = v",
        "delete from t; insert into t values (1, 0)",
        "truncate t; insert into t values (1, 0)",
        "update t set id = 3 where id = 1; update t set id = 1 where id = 2",
        "drop table t; create table t (id int primary key, v int); insert into t values (1, 0)"
      })
  void passesToNoOtherRow(String change) {
    String lookup = lookup();
    assertThat(sql.run(lookup)).containsExactly("1");
    sql.run(change);
    assertThat(sql.run(lookup)).isEmpty();
  }

  @Test
  void passesToNoOtherRowOfTheSameTransaction() {
    sql.run("begin; delete from t; insert into t values (1, 0)");
    String lookup = lookup();
    sql.run("delete from t; insert into t values (1, 5)");
    assertThat(sql.run(lookup)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select from t for update",
        "create index on t (v)",
        "alter table t add w int default 3",
        "alter table t drop v",
        "alter table t rename to u; alter table u rename to t",
        "create table child (id int references t); insert into child values (1)",
        "savepoint s; update t set v = 1; rollback to s"
      })
  void lastsWhileTheRowIsUnchanged(String other) {
    sql.run("begin");
    String lookup = lookup();
    sql.run(other);
    assertThat(sql.run(lookup)).containsExactly("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"id int primary key", "id int"})
  void isLookedUpByKey(String column) {
    sql.run("create table box (%s); create index on box (id)".formatted(column));
    sql.run("insert into box select generate_series(1, 2000); analyze box");
    sql.storage.rowsRead.set(0);

    String head = "(select ctid from box order by id limit 1 for update skip locked)";
    assertThat(sql.run("delete from box where ctid = " + head + " returning id"))
        .containsExactly("1");
    assertThat(sql.run("delete from box where ctid in " + head + " returning id"))
        .containsExactly("2");
    assertThat(sql.storage.rowsRead.get()).isLessThan(200);
  }

  @Test
  void needsThePrivilegeOnTheKeyThatItContains() {
    sql.run("create role r; grant select (v) on t to r; set role r");
    assertThat(sql.sqlState("select ctid from t")).isEqualTo("42501");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select from t where ctid < '(10,1)'",
        "create table kept as select ctid as place from t",
        "create table kept (place tid)",
        "alter table t add places tid[]",
        "create materialized view kept as select ctid as place from t",
        "create type kept as (place tid)"
      })
  void isNeitherAPositionNorStored(String statement) {
    assertThat(sql.sqlState(statement)).isEqualTo("0A000");
  }
}
