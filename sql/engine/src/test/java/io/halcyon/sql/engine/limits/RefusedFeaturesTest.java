package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.version.Finalization;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What is out of scope, or needs a newer cluster version, is refused by name.
class RefusedFeaturesTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final SessionRunner sql = new SessionRunner(storage);

  @BeforeEach
  void createTable() {
    sql.run("create table t (id int, body text, words tsvector); create role r");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          create table u () inherits (t) | inherit
          alter table t inherit t | inherit
          alter table t no inherit t | inherit
          create rule x as on insert to t do nothing | rule
          drop rule x on t | rule
          alter table t disable rule x | rule
          select lo_create(0) | lo_create
          select lo_from_bytea(0, 'a') | lo_from_bytea
          select lo_get(1) | lo_get
          select lo_unlink(1) | lo_unlink
          grant select on large object 1 to r | large object
          alter large object 1 owner to r | large object
          create operator family f using btree | operator
          create cast (text as json) without function | without function
          create text search dictionary d (template = ispell) | ispell
          create type span | shell
          create table u (p path) | path
          alter table t add p polygon[] | polygon
          select '(1,2),(3,4)'::box | box
          select lseg(point(1, 2), point(3, 4)) | lseg
          create domain d as circle | circle
          select cmin from t | cmin
          select ctid from pg_class | ctid
          select xmin from pg_stat_activity | xmin
          select from t where xmin = pg_current_xact_id()::xid | transaction ID
          select from t where xmin::text = (txid_current() % 4294967296)::text | transaction ID
          select from t where xmin::text in ('1', txid_current_if_assigned()::text) | transaction ID
          delete from t where pg_current_xact_id()::xid is distinct from xmin | transaction ID
          select from pg_class where xmin <> pg_current_xact_id()::xid | transaction ID
          select from t order by age(xmin) | age
          create aggregate a(int order by int) (sfunc = int4pl, stype = int) | ordered-set
          create aggregate a(int) (sfunc = int4pl, stype = internal) | internal
          set time zone 'ABC3DEF,100,200' | transition
          """)
  void isRefusedByName(String statement, String name) {
    assertThat(sql.ask(statement).lines().getFirst())
        .startsWith("! 0A000")
        .containsIgnoringCase(name);
  }

  @Test
  void newKindsOfDomainsWaitForTheUpgradeToBeFinalized() {
    storage.level = Finalization.BEFORE;
    sql.run("create domain d as int; create function f(int) returns boolean return true");

    assertThat(sql.sqlState("create domain e as d")).isEqualTo("55000");
    assertThat(sql.sqlState("create domain e as d[]")).isEqualTo("55000");
    assertThat(sql.sqlState("alter domain d add check (f(value))")).isEqualTo("55000");
  }

  @Test
  void hintsAndPatternClassesAreAcceptedButNotStoredUntilThen() {
    storage.level = Finalization.BEFORE;
    sql.run("create function f() returns int parallel safe cost 1 return 1");
    sql.run("create index i on t (body text_pattern_ops)");

    assertThat(sql.run("select proparallel from pg_proc where proname = 'f'")).containsExactly("u");
    assertThat(sql.run("select pg_get_indexdef('i'::regclass)").getFirst()).endsWith("(body)");
  }
}
