package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.EarlierForms;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Objects from before cluster version 22 keep converting all letters under the collation `C`,
/// because their indexes store the results.
class AsciiCollationUpgradeTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final SessionRunner session = new SessionRunner(storage);

  @BeforeEach
  void createInEarlierForms() {
    session.run(
        """
        create extension amcheck;
        create function quoted(text) returns text language sql immutable as 'select lower($1 collate "C")';
        create function bound(text) returns text language sql immutable return lower($1 collate "C");
        create table t (id int primary key, c text collate "C", d text,
          g text generated always as (lower(d collate "C")) stored);
        create unique index by_c on t (lower(c));
        create index by_d on t (lower(d collate "C"));
        create index by_function on t (quoted(d), bound(d));
        create index by_part on t (id) where d collate "C" ~ '\\w';
        create view v as select lower(d collate "C") from t;
        """);
    EarlierForms.withoutAsciiMarks(storage);
    session.run("insert into t values (1, 'É', 'É')");
  }

  @Test
  void earlierObjectsKeepTheirValues() {
    session.run("insert into t values (2, 'é', 'É') on conflict (lower(c)) do nothing");
    session.run("alter table t rename d to e; alter table t alter id type bigint");
    session.run("update t set id = 3; reindex table t; update t set id = 4");

    assertThat(session.run("select id, lower(c), g, quoted(e), bound(e), (table v) from t"))
        .containsExactly("4,é,é,é,é,é");
    assertThat(session.run("insert into t values (5, 'Ü', 'Ü') returning g")).containsExactly("ü");
    requireConsistentIndexes();
  }

  @Test
  void aQueryDoesNotTakeAnEarlierIndexForItsOwnExpression() {
    session.run("insert into t select i, i, i from generate_series(2, 3000) i; analyze t");

    assertThat(session.run("select id from t where lower(d collate \"C\") = 'É'"))
        .containsExactly("1");
    assertThat(session.run("select id from t where lower(d collate \"C\") = 'é'")).isEmpty();
    requireConsistentIndexes();
  }

  @Test
  void declaringTheCollationAgainConvertsAColumn() {
    session.run("alter table t alter c type text collate \"C\"");
    session.run("insert into t values (2, 'é')");

    assertThat(session.run("select id from t where lower(c) = 'É'")).containsExactly("1");
    requireConsistentIndexes();
  }

  private void requireConsistentIndexes() {
    assertThat(
            session.run(
                "select bt_index_check(indexrelid) from pg_index where indrelid = 't'::regclass"))
        .hasSize(5);
  }
}
