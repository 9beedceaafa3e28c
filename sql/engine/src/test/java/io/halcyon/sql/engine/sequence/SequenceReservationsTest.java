package io.halcyon.sql.engine.sequence;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a statement that calls a sequence repeatedly reserves values in advance, with no
/// visible effect (docs/internals/sql-execution.md#sequences).
class SequenceReservationsTest {
  private final SessionRunner sql = new SessionRunner();
  private final SessionRunner other = new SessionRunner(sql.storage);
  private int commits;

  @BeforeEach
  void make() {
    sql.run(
        """
        create sequence s;
        create table mutex (id int primary key);
        create table seen (at int primary key, n bigint);
        insert into mutex values (1);
        create procedure ask(times int) language plpgsql as
          $$ begin for i in 1..times loop perform nextval('s'); end loop; end $$
        """);
  }

  @Test
  void itTakesFewCommitsAndLeavesNoGap() {
    sql.storage.committing = _ -> commits++;
    sql.run("call ask(1000)");
    assertThat(commits).isLessThan(12);
    assertThat(sql.run("select currval('s')")).containsExactly("1000");
    assertThat(other.run("select nextval('s')")).containsExactly("1001");
  }

  @Test
  void norIfItFails() {
    assertThat(sql.ask("do 'begin call ask(20); perform 1 / 0; end'").error()).isNotNull();
    assertThat(other.run("select nextval('s')")).containsExactly("21");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          insert into seen select 0, last_value from s | 20,21
          perform setval('s', 5)                       | 6
          alter sequence s increment 10                | 30
          """)
  void itsOwnStatementSeesTheSequenceAsIfItHadNot(String step, String seen) {
    sql.run(
        "do $$ begin call ask(20); %s; insert into seen values (1, nextval('s')); end $$"
            .formatted(step));
    assertThat(String.join(",", sql.run("select n from seen order by at"))).isEqualTo(seen);
  }

  /// Runs a `DO` block and, at its notice, a statement in the other session. Returns that
  /// statement's result.
  private long meanwhile(String before, String others, String after) {
    List<String> given = new ArrayList<>();
    sql.noticed = () -> given.addAll(other.run(others));
    sql.run("do $$ begin %s; raise notice 'now'; %s; end $$".formatted(before, after));
    return Long.parseLong(given.getFirst());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "perform from mutex where id = 1 for update",
        "perform pg_advisory_xact_lock(1)",
        "commit"
      })
  void whoMayHaveWaitedForAnotherGetsLaterValues(String waiting) {
    long others = meanwhile("call ask(6)", "select nextval('s')", waiting + "; call ask(1)");
    assertThat(Long.parseLong(sql.run("select currval('s')").getFirst())).isGreaterThan(others);
  }

  @ParameterizedTest
  @ValueSource(strings = {"select nextval('s')", "select setval('s', (select last_value from s))"})
  void nothingIsGivenBackBehindAnother(String statement) {
    long others = meanwhile("call ask(6)", statement, "null");
    assertThat(sql.run("select nextval('s')")).containsExactly("" + (others + 1));
  }
}
