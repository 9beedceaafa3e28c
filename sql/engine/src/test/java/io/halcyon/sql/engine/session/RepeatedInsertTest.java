package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.engine.prepare.StatementProperty;
import io.halcyon.sql.evaluate.ExecutorState;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What an insert that has run often derives only once, and what must still reach it.
class RepeatedInsertTest {
  private static final String INSERT = "execute add(1)";

  private final SessionRunner owner = new SessionRunner(new InMemoryStorage());
  private SessionRunner ann;

  @BeforeEach
  void runOften() {
    owner.run(
        """
        create sequence ids;
        create table t (id bigint primary key default nextval('ids'), n bigint);
        create role writer; create role reader; create role ann login noinherit;
        grant writer, reader to ann;
        grant select, insert on t to writer, reader;
        grant usage on sequence ids to writer
        """);
    ann = new SessionRunner(owner.storage, "ann", Map.of());
    ann.run("set role writer");
    ann.run("prepare add(int) as insert into t (n) values ($1)");
    repeat(INSERT);
  }

  private void repeat(String statement) {
    for (int i = 0; i < 8; i++) {
      ann.run(statement);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          revoke insert on t from writer; 42501; grant insert on t to writer
          revoke usage on sequence ids from writer; 42501; grant usage on sequence ids to writer
          revoke writer from ann; 42501; grant writer to ann
          alter table t enable row level security; 42501; alter table t disable row level security
          alter table t add constraint c check (n > 1) not valid; 23514; alter table t drop constraint c
          alter table t rename to u; 42P01; alter table u rename to t
          """)
  void anotherSessionsChangeTakesEffectAtOnce(String change, String state, String undo) {
    owner.run(change);
    assertThat(ann.sqlState(INSERT)).isEqualTo(state);
    assertThat(ann.sqlState(INSERT)).isEqualTo(state);
    owner.run(undo);
    assertThat(ann.sqlState(INSERT)).isNull();
    assertThat(owner.run("select count(*) from t")).containsExactly("9");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          set role reader; 42501; set role writer
          reset role; 42501; set role writer
          set default_transaction_read_only = on; 25006; reset default_transaction_read_only
          begin read only; 25006; rollback
          """)
  void itsOwnSessionsChangeTakesEffectAtOnce(String change, String state, String undo) {
    ann.run(change);
    assertThat(ann.sqlState(INSERT)).isEqualTo(state);
    ann.run(undo);
    assertThat(ann.sqlState(INSERT)).isNull();
    assertThat(owner.run("select count(*) from t")).containsExactly("9");
  }

  @Test
  void aFunctionThatBeginsToReadTheTableSeesEachEarlierRow() {
    owner.run("create function seen() returns bigint language plpgsql as 'begin return 0; end'");
    ann.run("prepare two as insert into t (n) values (seen()), (seen())");
    repeat("execute two");

    owner.run(
        """
        create or replace function seen() returns bigint language plpgsql
          as 'begin return (select count(*) from t); end'
        """);
    repeat("execute two");

    assertThat(owner.run("select min(n), max(n), count(distinct n) from t where n > 1"))
        .containsExactly("24,39,16");
  }

  @Test
  void aPropertyIsNotDerivedAgainInItsCatalog() {
    StatementProperty property = new StatementProperty();
    ExecutorState state = new ExecutorState(_ -> true);
    CatalogSnapshot catalog = catalog();
    AtomicInteger derived = new AtomicInteger();
    for (int i = 0; i < 100; i++) {
      state.beginExecution();
      assertThat(property.holds(this, catalog, state, () -> derived.incrementAndGet() > 0))
          .isTrue();
    }
    assertThat(derived).hasValue(3);

    owner.run("create table other (id int)");
    assertThat(property.holds(this, catalog(), state, () -> false)).isFalse();
  }

  private CatalogSnapshot catalog() {
    ann.run(INSERT);
    return Objects.requireNonNull(ann.session().engine().lastStatementServices().lastCatalogView())
        .snapshot();
  }
}
