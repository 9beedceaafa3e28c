package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import org.junit.jupiter.api.Test;

/// Tests the catalog queries that clients send, on an engine without a network.
class ReflectionTest {
  private final EngineRunner sql = new EngineRunner();

  @Test
  void theCurrentSchemaIsOneThatThereIs() {
    // The search path starts with the user's own schema, which does not exist.
    assertThat(sql.run("select current_schema(), current_schemas(false)::text"))
        .containsExactly("public,{public}");
  }

  @Test
  void aTextNamesARelation() {
    sql.run("create table named (id int primary key)");
    assertThat(sql.run("select 'named'::text::regclass = 'named'::regclass")).containsExactly("t");
    assertThatThrownBy(() -> sql.run("select 'nothing'::text::regclass"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("42P01"));
  }

  @Test
  void functionsThatAreNotInPgProcHaveNoDefinition() {
    assertThat(sql.run("select pg_get_function_result(1) is null")).containsExactly("t");
  }

  @Test
  void aDefaultNamesItsSequenceAsTheSearchPathWants() {
    sql.run("create table counted (id serial primary key)");
    assertThat(
            sql.run(
                "select pg_get_expr(adbin, adrelid) from pg_attrdef"
                    + " where adrelid = 'counted'::regclass"))
        .containsExactly("nextval('counted_id_seq'::regclass)");
  }

  @Test
  void aDefaultIsShownWholeAlsoWhereItTakesFromASequence() {
    sql.run("create sequence s");
    sql.run("create table t (a text default 'x' || nextval('s'))");
    assertThat(
            sql.run("select column_default from information_schema.columns where table_name = 't'"))
        .containsExactly("('x' || nextval('s'::regclass))");
  }

  @Test
  void theDefinitionOfAViewMakesTheSameViewWhateverHasBecomeOfItsTables() {
    sql.run("create table t (a int)");
    sql.run("insert into t values (1)");
    sql.run("create view v (named) as with u as (select t.* from t) select * from u");
    sql.run("alter table t add column late int");
    sql.run("alter table t rename to u");

    sql.run("create view again as " + sql.run("select pg_get_viewdef('v'::regclass)").getFirst());
    assertThat(sql.run("select to_json(again) from again")).containsExactly("{\"named\":1}");
  }

  @Test
  void aRowKnowsItsTableUnlessAnOuterJoinHasNotFoundIt() {
    sql.run("create table t (a int)");
    sql.run("insert into t values (null)");
    assertThat(
            sql.run("select t.tableoid = 't'::regclass, u.tableoid from t left join t u on false"))
        .containsExactly("t,NULL");
    assertThat(sql.run("select u.tableoid = 't'::regclass from t left join t u on true"))
        .containsExactly("t");
  }

  @Test
  void vectorsBeginAtZero() {
    sql.run("create table k (a int, b text, c int, primary key (c, a))");
    assertThat(
            sql.run(
                "select indkey, indkey[0], 1 = any(indkey), array_to_string(indkey, '-')"
                    + " from pg_index where indrelid = 'k'::regclass"))
        .containsExactly("3 1,3,t,3-1");
  }

  @Test
  void fieldsAreTakenOutOfTheRowsOfFunctions() {
    sql.run("create table k (a int, b text, c int, primary key (c, a))");
    assertThat(
            sql.run(
                "select (keys).n, (keys).x from (select information_schema._pg_expandarray(indkey)"
                    + " as keys from pg_index where indrelid = 'k'::regclass) i order by 1"))
        .containsExactly("1,3", "2,1");
    assertThat(sql.run("select * from unnest(array[1,2], array['a']) as t(n, word)"))
        .containsExactly("1,a", "2,NULL");
  }

  @Test
  void commentsAreFound() {
    sql.run("create table \"Odd one\" (id int primary key)");
    sql.run("comment on table \"Odd one\" is 'of a table'");
    sql.run("comment on column \"Odd one\".id is 'of a column'");
    assertThat(
            sql.run(
                "select obj_description(t, 'pg_class'), col_description(t, 1), t::text from"
                    + " (select '\"Odd one\"'::regclass as t) s"))
        .containsExactly("of a table,of a column,\"Odd one\"");
  }

  @Test
  void aTableIsDescribedAsInPostgres() {
    sql.run(
        "create table d (id int generated always as identity primary key, n varchar(10),"
            + " p numeric(8,2) default -1, s text default 'x', check (p > 0))");
    assertThat(
            sql.run(
                "select column_name, data_type, character_maximum_length, numeric_precision,"
                    + " numeric_scale, column_default, is_identity from information_schema.columns"
                    + " where table_name = 'd' order by ordinal_position"))
        .containsExactly(
            "id,integer,NULL,32,0,NULL,YES",
            "n,character varying,10,NULL,NULL,NULL,NO",
            "p,numeric,NULL,8,2,'-1'::integer,NO",
            "s,text,NULL,NULL,NULL,'x'::text,NO");
    assertThat(
            sql.run(
                "select column_name, constraint_name from information_schema.constraint_column_usage"
                    + " where table_name = 'd' order by 2"))
        .containsExactly("p,d_p_check", "id,d_pkey");
  }

  @Test
  void aPrimaryKeyDecidesTheOtherColumnsOfAGroup() {
    sql.run("create table a (id int primary key, name text)");
    sql.run("create table b (id int primary key, a int)");
    sql.run("insert into a values (1, 'one'), (2, 'two')");
    sql.run("insert into b values (1, 1), (2, 1)");
    assertThat(
            sql.run(
                "select a.name, count(b.id) from a left join b on b.a = a.id group by a.id"
                    + " order by a.name"))
        .containsExactly("one,2", "two,0");
    assertThatThrownBy(() -> sql.run("select a.name from a join b on b.a = a.id group by b.id"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("42803"));
  }

  @Test
  void aFunctionThatLooksOutwardsMayBeginAJoin() {
    sql.run("create table k (a int, b text, c int, primary key (c, a))");
    assertThat(
            sql.run(
                "select array(select attname from unnest(c.conkey) with ordinality as k(n, i)"
                    + " join pg_attribute on attnum = k.n where attrelid = c.conrelid order by i)"
                    + " from pg_constraint c where conrelid = 'k'::regclass"))
        .containsExactly("{c,a}");
  }

  @Test
  void aPrimaryKeyKeepsItsDeclaredOrderHoweverItIsDistributed() {
    sql.run("create table parent (a int, b int, primary key (a, b)) distribute by (b)");
    sql.run("insert into parent values (1, 2)");
    EngineRunner other = new EngineRunner(sql.storage);
    other.run("create table child (x int, y int, foreign key (x, y) references parent)");

    other.run("insert into child values (1, 2)");
    assertThatThrownBy(() -> other.run("insert into child values (2, 1)"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("23503"));
    assertThatThrownBy(() -> other.run("delete from parent"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("23503"));
    assertThatThrownBy(() -> other.run("insert into parent values (1, 2)"))
        .isInstanceOfSatisfying(
            SqlError.class, e -> assertThat(e.detail()).contains("(a, b)=(1, 2)"));
    assertThat(other.run("select pg_get_constraintdef(oid) from pg_constraint where contype = 'p'"))
        .containsExactly("PRIMARY KEY (a, b)");
  }

  @Test
  void likeCopiesTheDistributionWithThePrimaryKey() {
    sql.run("create table model (a int, b int, primary key (a, b)) distribute by (b)");
    sql.run("create table copied (like model including all)");

    assertThat(String.join(" ", sql.run("explain select * from copied where b = 1")))
        .contains("Shards: one");
  }
}
