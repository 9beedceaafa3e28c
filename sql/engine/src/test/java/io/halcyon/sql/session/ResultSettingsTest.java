package io.halcyon.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Settings that change results, where the recorded answers cannot show it: warnings, privileges,
/// stored values and refusals.
class ResultSettingsTest {
  private final SessionRunner sql = new SessionRunner();

  private void fails(String statement, String sqlState) {
    assertThat(sql.ask(statement).lines().getFirst()).startsWith("! " + sqlState);
  }

  private static String function(String body) {
    return "create function f(x int) returns void language plpgsql as $$ " + body + " $$";
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "declare x int; begin end",
        "declare found int; begin end",
        "declare y int; begin if true then declare y text; begin end; end if; end",
        "begin for i in 1..2 loop declare i int; begin end; end loop; end",
        "declare c cursor (x int) for select x; begin end",
        "begin null; exception when others then declare sqlerrm text; begin end; end"
      })
  void aShadowedVariableIsAnErrorIfAskedFor(String body) {
    sql.run("set plpgsql.extra_errors = shadowed_variables");

    fails(function(body), "42712");
  }

  @Test
  void extraChecksCanWarn() {
    sql.run("set plpgsql.extra_warnings = 'all'");

    sql.run(function("declare x int; begin select g, g into x from generate_series(1, 2) g; end"));
    sql.run("select f(1)");

    assertThat(sql.notices.stream().map(notice -> notice.lines().findFirst().orElseThrow()))
        .containsExactly(
            "WARNING: variable \"x\" shadows a previously defined variable",
            "WARNING: query returned more than one row",
            "WARNING: number of source and target fields in assignment does not match");
  }

  @Test
  void onlyASuperuserChoosesHowConflictsAreResolved() {
    sql.run("create role ann login; set session authorization ann");

    sql.run("set plpgsql.extra_errors = 'all'");
    fails("set plpgsql.variable_conflict = use_variable", "42501");
    fails("select set_config('plpgsql.variable_conflict', 'use_column', true)", "42501");
    fails("alter role ann set plpgsql.variable_conflict = use_column", "42501");
  }

  @Test
  void anInvalidValueThatAnEarlierReleaseStoredDoesNotKeepASessionOut() {
    SessionRunner session =
        new SessionRunner(
            sql.storage,
            "test",
            Map.of("plpgsql.check_asserts", "perhaps", "default_table_access_method", "columns"));

    assertThat(session.run("show plpgsql.check_asserts")).containsExactly("on");
    assertThat(session.run("show default_table_access_method")).containsExactly("heap");
  }

  @Test
  void aGeneratedColumnQuotesNamesAsItsWriterDoes() {
    sql.run(
        "create table t (name text, quoted text generated always as (quote_ident(name)) stored)");

    sql.run("set quote_all_identifiers = on; insert into t values ('a')");

    assertThat(sql.run("reset quote_all_identifiers; select quoted, quote_ident(name) from t"))
        .containsExactly("\"a\",a");
  }

  @Test
  void aTemplateThatNeedsAnotherLocaleIsRefused() {
    sql.run("set lc_time = 'de_DE'; set lc_numeric = 'de_DE'; set lc_monetary = 'en_US.UTF-8'");

    fails("select to_char(date '2020-05-01', 'TMMonth')", "0A000");
    fails("select to_number('1,5', '9D9')", "0A000");
    fails("select to_char(1.5, 'L9.9')", "0A000");
    assertThat(sql.run("select to_char(date '2020-05-01', 'Mon'), to_char(1.5, 'SG9.9\"DL\"')"))
        .containsExactly("May,+1.5DL");
  }

  @Test
  void backslashQuoteCannotBeSwitchedOff() {
    sql.run("set backslash_quote = on");

    fails("set backslash_quote = off", "0A000");
  }
}
