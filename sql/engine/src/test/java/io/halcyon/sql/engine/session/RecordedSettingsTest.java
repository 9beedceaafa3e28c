package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.EarlierForms;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.session.ReusableStatement;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An index or a partition key keeps the settings that it was created with, and serves only the
/// queries that compute the same values.
class RecordedSettingsTest {
  private static final String BY_DAY = "select id from t where day_of(at) = '2030-01-02'";

  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void schema() {
    sql.run(
        """
        create function day_of(timestamptz) returns date immutable language sql as 'select $1::date';
        create domain early as date check (value < timestamptz '2029-12-31 20:00Z');
        create function is_early(n int) returns boolean immutable language plpgsql as $$
        begin perform (date '2030-01-01' + n)::early; return true; exception when check_violation then return false; end $$;
        create function asserted(n int) returns int immutable language plpgsql as $$
        begin assert n > 5; return 1; exception when assert_failure then return 2; end $$;
        create table t (id int primary key, at timestamptz, f float8, b bytea, s text, d date, i interval);
        insert into t values (1, '2030-01-01 23:00Z', 0.1::float8 + 0.2, 'a', 'cats', '2030-01-02', '1 day');
        insert into t (id) select generate_series(100, 1100); analyze t
        """);
  }

  private boolean usesIndex(String query) {
    return String.join("\n", sql.run("explain " + query)).contains("using by_key");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          at | timestamptz | x::date | timezone | Asia/Tokyo
          at | timestamptz | to_char(x, 'HH24') | timezone | Asia/Tokyo
          at | timestamptz | to_jsonb(array[x]) | timezone | Asia/Tokyo
          at | anyelement | x | timezone | Asia/Tokyo
          id | int | day_of(to_timestamp(x - 2)) | timezone | Asia/Tokyo
          id | int | extract(epoch from '2030-01-01'::timestamptz) + x | timezone | Asia/Tokyo
          d | date | x | datestyle | German
          i | interval | x | intervalstyle | iso_8601
          f | float8 | x | extra_float_digits | 0
          b | bytea | concat(x) | bytea_output | escape
          id | int | is_early(x - 1) | timezone | Asia/Tokyo
          id | int | asserted(x) | plpgsql.check_asserts | off
          s | text | xml_is_well_formed(x) | xmloption | document
          s | text | quote_ident(x) | quote_all_identifiers | on
          s | text | to_tsvector(x) | default_text_search_config | simple
          s | text | concat(x, current_setting('app.tenant', true)) | app.tenant | seven
          s | text | concat(x, current_setting('TimeZone')) | timezone | Etc/UTC
          """)
  void onlyAQueryWithTheSameSettingUsesTheIndex(
      String column, String type, String value, String setting, String other) {
    for (String body :
        List.of(
            "language sql as $$ select (%s)::text $$",
            "language plpgsql as $$ begin return %s; end $$")) {
      sql.run(
          "create function key(x %s) returns text immutable strict %s"
              .formatted(type, body.formatted(value)));
      String change = "set %s = '%s'".formatted(setting, other);
      sql.run(change);
      sql.run("create index by_key on t (key(%s))".formatted(column));
      String key = sql.run("select key(%s) from t where id = 1".formatted(column)).getFirst();
      String query =
          "select count(*) from t where key(%s) = $k$%s$k$ and id + 0 = 1".formatted(column, key);
      assertThat(usesIndex(query)).as(body).isTrue();
      assertThat(sql.run(query)).as(body).containsExactly("1");

      sql.run("reset all");
      assertThat(usesIndex(query)).as(body).isFalse();
      assertThat(sql.run(query)).as(body).containsExactly("0");
      sql.run("insert into t select 2, at, f, b, s, d, i from t where id = 1");
      sql.run("select bt_index_check('by_key')");
      sql.run(change + "; delete from t where id = 2");
      sql.run("select bt_index_check('by_key'); drop function key cascade; reset all");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "language sql as $$ select (x at time zone 'UTC')::date $$",
        "return (x at time zone 'UTC')::date",
        "set timezone = 'UTC' language sql as $$ select day_of(x) $$",
        "set timezone = 'UTC' language plpgsql as $$ begin return x::date; end $$"
      })
  void anIndexThatDependsOnNoSettingServesAllSessions(String body) {
    sql.run("create function key(x timestamptz) returns date immutable " + body);
    sql.run("create index by_key on t (key(at))");
    sql.run("set timezone = 'Asia/Tokyo'; set extra_float_digits = 3");

    assertThat(usesIndex("select id from t where key(at) = '2030-01-01'")).isTrue();
    assertThat(sql.run("select id from t where key(at) = '2030-01-01'")).containsExactly("1");
  }

  @Test
  void aBuiltInExpressionHasFixedSettingsToo() {
    sql.run("create index by_key on t ((f::text))");
    sql.run("set extra_float_digits = 0");

    assertThat(sql.run("select id from t where f::text = '0.3'")).containsExactly("1");
    sql.run("delete from t where id = 1");
    assertThat(sql.sqlState("select bt_index_check('by_key')")).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"(day_of(at))", "(id) where day_of(at) = '2030-01-02'"})
  void aCachedPlanFollowsTheSetting(String key) {
    sql.run("set timezone = 'Asia/Tokyo'; create index by_key on t " + key);
    ReusableStatement statement = ReusableStatement.of(BY_DAY, List.of());
    sql.run("prepare by_day as " + BY_DAY);
    for (int i = 0; i < 8; i++) {
      assertThat(sql.run(statement, () -> {})).containsExactly("1");
      assertThat(sql.run("execute by_day")).containsExactly("1");
    }
    sql.run("set timezone = 'UTC'; insert into t values (2, '2030-01-02 23:00Z')");

    assertThat(sql.run(statement, () -> {})).containsExactly("2");
    assertThat(sql.run("execute by_day")).containsExactly("2");
  }

  @Test
  void conflictsGoByTheRecordedSettingsAlsoAfterAJob() {
    sql.run("insert into t (id) select generate_series(2000, 8000); set timezone = 'Asia/Tokyo'");
    sql.run("create unique index by_key on t (day_of(at))");
    sql.run("set timezone = 'UTC'");
    sql.run("reindex table t");

    assertThat(sql.run("select status from halcyon_jobs"))
        .containsExactly("succeeded", "succeeded");
    assertThat(
            sql.run(
                "insert into t values (2, '2030-01-02 09:00Z') on conflict (day_of(at)) do update set s = 'x' returning id"))
        .containsExactly("1");
  }

  @Test
  void aPartitionKeyRoutesByItsSettingsAndPrunesOnlyUnderThem() {
    sql.run(
        """
        set timezone = 'Asia/Tokyo';
        create table p (at timestamptz) partition by list (day_of(at));
        create table first partition of p for values in ('2030-01-01');
        create table second partition of p for values in ('2030-01-02');
        set timezone = 'UTC'; insert into p values ('2030-01-01 23:00Z')
        """);
    String query = "select tableoid::regclass from p where day_of(at) = '2030-01-01'";

    assertThat(sql.run(query)).containsExactly("second");
    sql.run("set timezone = 'Asia/Tokyo'");
    assertThat(String.join("\n", sql.run("explain " + query))).contains("(partitions: first)");
  }

  @Test
  void aPartitionInheritsTheSettingsOfAnIndex() {
    sql.run(
        """
        set timezone = 'Asia/Tokyo';
        create table p (k int, at timestamptz) partition by list (k); create unique index on p (k, day_of(at));
        set timezone = 'UTC';
        create table one (k int, at timestamptz); create unique index on one (k, day_of(at));
        alter table p attach partition one default; insert into p values (1, '2030-01-01 23:00Z')
        """);

    assertThat(sql.sqlState("insert into p values (1, '2030-01-02 01:00Z')")).isEqualTo("23505");
  }

  @Test
  void aSearchPathThatFindsAnotherCalleeDoesNotUseTheIndex() {
    sql.run(
        """
        create schema other; create function other.step(i int) returns int immutable return i + 2;
        create function step(i int) returns int immutable return i + 1;
        create function key(i int) returns int immutable language sql as 'select step(i)';
        create index by_key on t (key(id))
        """);
    assertThat(usesIndex("select id from t where key(id) = 2")).isTrue();

    sql.run("set search_path = other, public");
    assertThat(sql.run("select id from t where key(id) = 3")).containsExactly("1");
  }

  @Test
  void anIndexWithoutRecordedSettingsKeepsTheDefaults() {
    sql.run("set timezone = 'Etc/UTC'; create unique index by_key on t (day_of(at))");
    EarlierForms.withoutRecordedSettings(sql.storage);
    sql.run("set timezone = 'Asia/Tokyo'");

    assertThat(sql.run(BY_DAY)).containsExactly("1");
    assertThat(sql.sqlState("insert into t values (2, '2030-01-01 01:00Z')")).isEqualTo("23505");
    sql.run("set timezone = 'Etc/UTC'");
    assertThat(usesIndex(BY_DAY)).isTrue();
  }

  @Test
  void aQueryDoesNotKeepItsIndexWhenItChangesTheSetting() {
    sql.run("create index by_key on t (day_of(at))");
    String query = "select id from t where day_of(at) = '2030-01-02'";

    assertThat(
            sql.sqlState(
                """
                select set_config('timezone', zone, true), (select count(*) from t where day_of(at) = day)
                from (values ('UTC', date '2030-01-01'), ('Asia/Tokyo', '2030-01-02')) v (zone, day)
                """))
        .isEqualTo("55000");
    sql.run("begin; declare c cursor for " + query);
    sql.run("set local timezone = 'Asia/Tokyo'");
    assertThat(sql.sqlState("fetch all c")).isEqualTo("55000");
  }
}
