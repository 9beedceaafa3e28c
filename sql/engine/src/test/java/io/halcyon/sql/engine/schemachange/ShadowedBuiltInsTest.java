package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A user's collation or text search object with the name of a built-in one.
class ShadowedBuiltInsTest {
  private final SessionRunner sql = new SessionRunner();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          collation public."de-x-icu" from "C"                      | 'a' < 'B' collate %s"de-x-icu"          | t       | f
          text search configuration public.english (copy = simple)  | to_tsvector('%senglish', 'cats')::text  | `'cat':1` | `'cats':1`
          text search dictionary public.english_stem (template = simple) | ts_lexize('%senglish_stem', 'cats')::text | {cat} | {cats}
          """)
  void aNameIsRefusedWhereThePathPutsTheUsersObjectFirst(
      String object, String expression, String builtIn, String own) {
    String unqualified = "select " + expression.formatted("");
    sql.run("create view earlier as " + unqualified);
    sql.run("create " + object);
    assertThat(sql.run(unqualified)).containsExactly(builtIn);

    sql.run("set search_path = public, pg_catalog");

    assertThat(sql.sqlState(unqualified)).isEqualTo("0A000");
    assertThat(sql.sqlState("create view later as " + unqualified)).isEqualTo("0A000");
    assertThat(sql.run("select " + expression.formatted("public."))).containsExactly(own);
    assertThat(sql.run("select " + expression.formatted("pg_catalog."))).containsExactly(builtIn);
    assertThat(sql.run("table earlier")).containsExactly(builtIn);
  }
}
