package io.halcyon.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.input.TextInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptReaderTest {
  private static ScriptReader reader(String text) {
    return new ScriptReader(TextInput.of(text), new Variables());
  }

  private static List<ScriptReader.Item> items(ScriptReader script) throws IOException {
    List<ScriptReader.Item> all = new ArrayList<>();
    for (ScriptReader.Item each = script.next(); each != null; each = script.next()) {
      all.add(each);
    }
    return all;
  }

  private static List<String> statements(String text) throws IOException {
    return items(reader(text)).stream().map(ScriptReader.Item::text).toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT ';'",
        "SELECT 'it''s;'",
        "SELECT E'\\';'",
        "SELECT \"a;\"\"b\"",
        "SELECT $$;$$",
        "SELECT $tag$ $$;$$ ; $tag$",
        "SELECT 1 -- ;\n + 1",
        "SELECT 1 /* ; /* ; */ ; */ + 1",
        "SELECT (1;2)",
        "SELECT E'it''s \\'; fine'",
        "SELECT E'a'\n'\\';'",
        "SELECT date'\\', $a$ $b$a$, $$$a$;$$",
        "SELECT 'one\r\ntwo\r;'",
        "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN a THEN 1 END; SELECT 1 AS end; END",
        "CREATE PROCEDURE p() begin /**/ atomic end",
        "CREATE FUNCTION begin(atomic int) RETURNS int RETURN 1",
        "BEGIN",
        "SELECT a$1, $1"
      })
  void aSemicolonThatIsQuotedEndsNothing(String statement) throws IOException {
    assertThat(statements(statement + "; SELECT 2")).containsExactly(statement, "SELECT 2");
  }

  @Test
  void backslashGEndsAStatement() throws IOException {
    assertThat(statements("SELECT '\\g'\\g\nSELECT (2\n\\g \r\n\\g\nSELECT 3"))
        .containsExactly("SELECT '\\g'", "SELECT (2", "\\g", "SELECT 3");
    assertThat(SqlLineParser.isWhole("SELECT 1 \\g")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\\g file", "\\gset", "\\gexec"})
  void itsOtherFormsReplaceTheStatement(String command) throws IOException {
    assertThat(statements("DELETE FROM t " + command + "\nSELECT 2"))
        .containsExactly(command, "SELECT 2");
  }

  @Test
  void aQuoteThatIsNotClosedIsNotWhole() {
    assertThat(List.of("SELECT 'a;", "SELECT $x$;", "SELECT 1 /* ;", "SELECT \"a\\;\"", "/* a"))
        .noneMatch(SqlLineParser::isWhole);
    assertThat(List.of("SELECT 'a;\n'; -- done", "\\d t", " ")).allMatch(SqlLineParser::isWhole);
  }

  @Test
  void commandsStandOnLinesOfTheirOwn() throws IOException {
    assertThat(statements("\\timing\nSELECT 1\n;\n -- nothing\n;\\d t\n\\d u\nSELECT 3"))
        .containsExactly("\\timing", "SELECT 1", "\\d t", "\\d u", "SELECT 3");
  }

  @Test
  void theDataOfACopyEndsWithItsMark() throws IOException {
    ScriptReader script = reader("COPY t FROM stdin; SELECT 0;\r\na;b\r\n'c\n\\.\r\nSELECT 1;");
    assertThat(script.next()).isEqualTo(new ScriptReader.Item("COPY t FROM stdin", 1, true));
    script.finishLine();
    assertThat(CopyLines.of(script.input(), true)).hasContent("a;b\r\n'c\n");
    assertThat(items(script))
        .containsExactly(
            new ScriptReader.Item("SELECT 0", 1, true), new ScriptReader.Item("SELECT 1", 5, true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\\. ", "  \\."})
  void aMarkWithBlanksIsNotTakenForData(String mark) {
    CopyLines data = CopyLines.of(TextInput.of("a\n" + mark + "\nSELECT 1;"), true);
    assertThatThrownBy(data::skipRest).hasMessageStartingWith("line 2: the end-of-data marker");
  }

  @Test
  void aCommentOfSeveralLinesIsNotRun() throws IOException {
    assertThat(statements("/* not yet:\nDELETE FROM t;\n*/\nSELECT 1;"))
        .containsExactly("SELECT 1");
  }

  /// Scanning the statement again for each of its lines would take hours.
  @Test
  void aStatementMayHaveVeryManyLines() throws IOException {
    String insert = "INSERT INTO t VALUES\n" + "(1, 'some text'),\n".repeat(200_000) + "(2, '')";
    assertThat(statements(insert + ";")).containsExactly(insert);
  }

  @Test
  void aCopyIsRecognizedByItsTokens() {
    assertThat(CopyStatement.of("/* c */ COPY t (\"from\") FROM /* d */ stdin"))
        .get()
        .matches(CopyStatement::usesStandardStream)
        .matches(CopyStatement::in);
    assertThat(CopyStatement.of("COPY (SELECT ' from stdin' FROM stdin) TO STDOUT"))
        .get()
        .matches(copy -> !copy.in());
    assertThat(
            CopyStatement.of(
                    "COPY t FROM stdin (FORCE_NULL (encoding), ENCODING latin1) WHERE encoding = 'x'")
                .map(CopyStatement::sql))
        .contains(
            "COPY t FROM stdin (FORCE_NULL (encoding), ENCODING 'UTF8') WHERE encoding = 'x'");
  }
}
