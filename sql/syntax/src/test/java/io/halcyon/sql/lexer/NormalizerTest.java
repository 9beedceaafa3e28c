package io.halcyon.sql.lexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.parser.Scripts;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NormalizerTest {
  private static String text(String sql) {
    return Normalizer.text(sql, 0, sql.length());
  }

  private static long fingerprint(String sql) {
    return Scripts.parse(sql).parts().getLast().fingerprint();
  }

  @Test
  void constantsBecomeParametersAfterTheGivenOnes() {
    assertThat(text("SELECT a - 1, -2.5, /* who */ 'x', $1, true FROM t WHERE b IS NOT NULL"))
        .isEqualTo("SELECT a - $2, $3, $4, $1, $5 FROM t WHERE b IS NOT NULL");
    assertThat(text("select a, b from t order by 2 desc, f(a, 7), 1 limit 5"))
        .isEqualTo("select a, b from t order by 2 desc, f(a, $1), 1 limit $2");
    assertThat(text("select rank() over (order by a), f(a, 7), 8"))
        .isEqualTo("select rank() over (order by a), f(a, $1), $2");
  }

  @Test
  void noSecretSurvivesWhereverALongTextIsCut() {
    for (String secret :
        List.of("'a secret'", "$q$a secret$q$", "E'a\\' secret'", "/* secret */ 1")) {
      for (int padding = 8_150; padding < 8_200; padding++) {
        assertThat(text("select" + " ".repeat(padding) + secret))
            .startsWith("select")
            .doesNotContain("sec");
      }
    }
    assertThat(text("set app.token = secret")).isEqualTo("set app.token = $1");
  }

  @Test
  void noValueOfASettingSurvives() {
    for (String start :
        List.of(
            "set",
            "set local",
            "alter role r set",
            "alter user r in database d set",
            "alter database d set",
            "alter function f(int) set",
            "create function f() returns int set")) {
      assertThat(text(start + " app.key = secret")).isEqualTo(start + " app.key = $1");
      assertThat(text(start + " a.b.c to admin, \"Secret\", -1, x"))
          .isEqualTo(start + " a.b.c to $1, $2, $3, $4");
      assertThat(text(start + " a to default")).isEqualTo(start + " a to default");
    }
    assertThat(text("create function f() set a = x set b = y language sql return z"))
        .isEqualTo("create function f() set a = $1 set b = $2 language sql return z");
    for (String plain :
        List.of(
            "update t set a = b, c = d",
            "alter table t rename a to b",
            "create procedure p() begin atomic update t set a = b; end")) {
      assertThat(text(plain)).isEqualTo(plain);
    }
  }

  @Test
  void theFingerprintIgnoresValuesAndSpelling() {
    assertThat(
            Stream.of(
                    "select a from t where b = 1",
                    "SELECT A FROM t WHERE b=-2;",
                    "begin; select a from t where b = $1 -- c",
                    "select a from \"t\" where b = 'x'")
                .map(NormalizerTest::fingerprint)
                .distinct())
        .hasSize(1);
    assertThat(fingerprint("savepoint s1")).isEqualTo(fingerprint("savepoint s2"));
    assertThat(
            Stream.of(
                    "select ab",
                    "select a b",
                    "select a, b order by 1",
                    "select a, b order by 2",
                    "select a is true",
                    "select a is null")
                .map(NormalizerTest::fingerprint))
        .doesNotHaveDuplicates();
  }
}
