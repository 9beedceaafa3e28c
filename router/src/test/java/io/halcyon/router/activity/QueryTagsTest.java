package io.halcyon.router.activity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueryTagsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          SELECT 1 /*action='index',controller='home'*/          | {action=index, controller=home}
          SELECT 1 /*route='%2Fpolls%2F%3Cint%3E'*/ ;            | {route=/polls/<int>}
          SELECT 1; /*db%20driver='a+b%2Bc'*/                    | {db driver=a b+c}
          /*a='1'*/ SELECT 1 /* b = '2' , c='3' */               | {a=1, b=2, c=3}
          /* load Order */ /*a='1'*/SELECT 1 /*b='2'*/ /* note */ | {a=1, b=2}
          SELECT count(*)/*name='O\\'Neil',city='Z%C3%BCrich'*/  | {city=Zürich, name=O'Neil}
          SELECT 1 /*rate='100%',x='%ZZ',y='%FF'*/               | {rate=100%, x=%ZZ, y=�}
          SELECT 1 /*a='1',a='2',b=3,c='4'*/                     | {a=1}
          SELECT 1 /*a%0A='x%0D%0Ay%00%1B%E2%80%A8'*/            | {a?=x??y???}
          """)
  void readsTagsAsFrameworksWriteThem(String sql, String tags) {
    assertThat(QueryTags.of(sql).read()).hasToString(tags);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ";",
        "/*",
        "*/",
        "/*/",
        "/**/",
        "/*a='1'",
        "SELECT 1 a='1'*/",
        "SELECT 1 /*a='1*/",
        "SELECT 1 /* was: password='secret' */",
        "SELECT /*a='1'*/ 1",
        "SELECT $$/*a='1'*/\nRETURNING a$$",
        "SELECT $$/*a='1'*/$$",
        "SELECT /* x */ a='secret' --*/"
      })
  void otherTextHasNoTags(String sql) {
    assertThat(QueryTags.of(sql).read()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"*", "\"id\"", "\"id\", \"a \"\"b\"\"\"", "id, created_at"})
  void tagsStayWhenTheDriverAsksForGeneratedKeys(String columns) {
    assertThat(QueryTags.of("INSERT INTO t VALUES (1) /*a='1'*/\nRETURNING " + columns).read())
        .hasToString("{a=1}");
  }

  @Test
  void tagsAreBoundedButTheTraceParentIsFound() {
    String many =
        IntStream.range(0, 100).mapToObj("k%03d='v',"::formatted).collect(Collectors.joining());
    QueryTags tags =
        QueryTags.of(
            "SELECT '%s' /*%s='%s',%straceparent='t'*/"
                .formatted("x".repeat(100_000), "a".repeat(100), "b".repeat(255) + "😀", many));

    assertThat(tags.read()).hasSize(17).containsEntry("a".repeat(63), "b".repeat(255) + "?");
    assertThat(tags.traceparent()).isEqualTo("t");
    assertThat(QueryTags.of("SELECT 1 /*a='" + "\\'".repeat(2_000) + "'*/").read()).hasSize(1);
    assertThat(QueryTags.of("SELECT 1 /*a='" + "b".repeat(5_000) + "'*/").read()).isEmpty();
  }

  @Test
  void aValueCannotPassForAnotherTagInTheLog() {
    Map<String, String> tags = Map.of("a", "x',tenant='b\" c");

    assertThat(QueryTags.format(tags)).isEqualTo("a='x%27%2Ctenant%3D%27b%22%20c'");
    assertThat(QueryTags.of("/*" + QueryTags.format(tags) + "*/").read()).isEqualTo(tags);
  }
}
