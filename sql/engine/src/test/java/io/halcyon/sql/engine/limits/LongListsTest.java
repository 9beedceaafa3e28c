package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Flat lists may be long, and end where PostgreSQL's do.
@Tag("slow")
class LongListsTest {
  private final SessionRunner session = new SessionRunner();

  @BeforeEach
  void create() {
    session.run("create table t (id int primary key); insert into t values (2)");
  }

  /// Each `%d` of the repeated part is its number.
  private static String list(String first, String repeated, int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(repeated::formatted)
        .collect(Collectors.joining(" ", first + " ", " "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          select count(*) from (select 0 ; union all select %d ; ) s ; 2001
          select count(*) from (select 0 ; union all select null union select %d %% 5 ; ) s ; 6
          select count(*) from (select generate_series(1, 2003) ; except select %d ; ) s ; 3
          select count(*) from (select 2 ; intersect all select id from t ; ) s ; 1
          select 0 ; + %d - id ; as x from t ; 1997000
          select 0 ; + %d ; as x ; 2001000
          select length('' ; || id || ',' ; ) from t ; 4000
          select count(*) from t where false ; or id = -%d ; "" ; 0
          """)
  void thousandsOfPartsRunAndCanBeStored(String first, String repeated, String last, String row) {
    String query = list(first, repeated, 2_000) + last;

    assertThat(session.run(query)).containsExactly(row);
    assertThat(session.run("create view v as " + query + "; table v")).containsExactly(row);
  }

  @Test
  void aListMayHaveParenthesesAroundEveryPrefix() {
    String opened = "(".repeat(1_000);

    assertThat(session.run("select " + list(opened + "false", "or id = %d)", 1_000) + "from t"))
        .containsExactly("t");
    assertThat(session.run("select " + list(opened + "0", "+ id)", 1_000) + "from t"))
        .containsExactly("2000");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          select 0 ; , %d ; "" ; 1664
          select row(0 ; , %d ; ) is null ; 1664
          values (0 ; , %d ; ) ; 1664
          update t set id = 2 returning 0 ; , %d ; "" ; 1664
          create view v as select 0 c0 ; , 0 c%d ; "" ; 1600
          create table u as select 0 c0 ; , 0 c%d ; "" ; 1600
          create index on t (id ; , (id + %d) ; ) ; 32
          """)
  void oneColumnTooManyIsRefused(String first, String repeated, String last, int columnsMax) {
    assertThat(session.sqlState(list(first, repeated, columnsMax) + last)).isEqualTo("54011");
    assertThat(session.ask(list(first, repeated, columnsMax - 1) + last).error()).isNull();
  }
}
