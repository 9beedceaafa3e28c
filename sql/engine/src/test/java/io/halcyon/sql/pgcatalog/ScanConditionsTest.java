package io.halcyon.sql.pgcatalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.parser.Parser;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A scan of a system table builds the rows of only the objects that its conditions name.
class ScanConditionsTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void objects() {
    sql.run(
        """
        create schema s;
        create type pair as (x int, y int);
        create domain positive as int check (value > 0);
        create table a (id serial primary key, t text unique default 'x');
        create table s.a (id int generated always as identity (start 5) references a, check (id > 0));
        create view v as select * from a;
        create temporary table b (id int primary key default 1);
        create role plain;
        grant select (t), insert (t) on a to plain
        """);
  }

  private int rowsBuilt(String table, String condition) {
    CatalogSnapshot catalog =
        sql.storage.readSnapshot(CatalogStore::load).in(DatabaseDescriptor.FIRST_ID);
    SessionContext session = SessionContext.FOR_TEXTS;
    String query = "select * from %s where %s".formatted(table, condition);
    var bound =
        (BoundQuery.Project)
            QueryBinder.bind(
                (Query) Parser.parse(query).getFirst(),
                SystemTables.viewForStoredSql(catalog),
                session);
    var conditions =
        new ScanConditions(
            List.of(((BoundQuery.Filter) bound.input()).condition()),
            Executor.contextWithoutTables(session));
    return SystemTables.named(table.replace("information_schema.", ""))
        .rows(catalog, session, conditions)
        .size();
  }

  @Test
  void otherObjectsGetNoRows() {
    String oid = sql.run("select 'a'::regclass::oid").getFirst();

    // Two columns, four system columns, and the keys of two indexes.
    assertThat(rowsBuilt("pg_attribute", "attnum > 0 and attrelid = " + oid)).isEqualTo(8);
    assertThat(rowsBuilt("pg_class", "relname in ('v', 'pg_class')")).isEqualTo(2);
    assertThat(rowsBuilt("pg_class", "oid = " + oid)).as("with its indexes").isEqualTo(3);
    assertThat(rowsBuilt("pg_constraint", "conrelid = " + oid)).isEqualTo(2);
    assertThat(rowsBuilt("information_schema.columns", "table_name = 'pg_am'")).isEqualTo(4);
    assertThat(rowsBuilt("information_schema.columns", "table_schema = 'none'")).isZero();
  }

  private void assertSameAsUnfiltered(String table, String column, String keys) {
    for (String key : sql.run(keys)) {
      String condition = " where %s = %s".formatted(column, key);
      assertThat(sql.run("select * from " + table + condition))
          .as(table + condition)
          .isEqualTo(
              sql.run(
                  "with every as materialized (select * from %s) select * from every%s"
                      .formatted(table, condition)));
    }
  }

  @Test
  void theAnswersAreThoseOfAllRows() {
    String own = " from pg_class where oid > 16383 or relname = 'pg_am'";
    String oids = "select 0::oid union all select oid" + own;
    String names = "select distinct quote_literal(relname)" + own;
    assertSameAsUnfiltered("pg_class", "oid", oids);
    assertSameAsUnfiltered("pg_class", "relname", names);
    assertSameAsUnfiltered("pg_attribute", "attrelid", oids);
    assertSameAsUnfiltered("pg_attrdef", "adrelid", oids);
    assertSameAsUnfiltered("pg_index", "indrelid", oids);
    assertSameAsUnfiltered("pg_constraint", "conrelid", oids);
    for (String role : List.of("none", "plain")) {
      sql.run("set role " + role);
      for (String view : List.of("columns", "table_constraints", "key_column_usage")) {
        String table = "information_schema." + view;
        assertSameAsUnfiltered(table, "table_name", "values ('''a'''), ('''b'''), ('''v''')");
        assertSameAsUnfiltered(
            table, "table_schema", "select quote_literal(nspname) from pg_namespace");
      }
    }
  }

  @Test
  void laterScansOfAStatementSeeTheirOwnRows() {
    assertThat(
            sql.run(
                """
                select (select count(*) from pg_attribute where attrelid = t.id and attnum > 0 limit 1)
                from (values ('a'::regclass), ('s.a'), ('v')) t (id)
                union all select count(*) from pg_attribute where attrelid = 'pair'::regclass
                """))
        .containsExactly("2", "1", "2", "2");
  }

  @Test
  void aConditionThatCanFailSeesNoHiddenName() {
    sql.run("create table s.\"1\" (n int); grant select on s.\"1\" to plain; create table s.x ()");
    sql.run("set role plain");

    assertThat(
            sql.run(
                """
                select column_name from information_schema.columns
                where table_schema = 's' and table_name::text::int = 1
                """))
        .containsExactly("n");
  }
}
