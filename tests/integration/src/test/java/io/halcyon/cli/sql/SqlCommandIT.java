package io.halcyon.cli.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cli.output.Terminal;
import io.halcyon.cluster.TestCluster;
import io.halcyon.integration.TestClusters;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// `halcyon sql`, as the process would run it.
class SqlCommandIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(2);

  @TempDir Path directory;

  private Run sql(String... options) {
    return piped("", options);
  }

  private Run piped(String input, String... options) {
    List<String> line = new ArrayList<>(List.of("sql", "--router=" + CLUSTER.routerAddress()));
    line.addAll(List.of(options));
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int code;
    try (Terminal terminal =
        Terminal.of(new ByteArrayInputStream(input.getBytes(UTF_8)), out, err, false)) {
      code = Run.execute(terminal, line.toArray(String[]::new));
    }
    return new Run(code, out.toString(UTF_8), err.toString(UTF_8));
  }

  @Test
  void theCommitOfAFailedTransactionIsARollbackAsInPsql() {
    Run run = piped("BEGIN;\nSELECT 1 / 0;\nCOMMIT;\n", "--keep-going");

    assertThat(run.out()).isEqualTo("BEGIN\nROLLBACK\n");
    assertThat(run.err()).contains("22012").doesNotContain("25P02");
  }

  @Test
  void rowsArePrintedAsPsqlDoes() {
    Run run =
        sql(
            "-e",
            "SELECT 1 AS id, 'häß' AS name, NULL AS \"Nothing\" UNION ALL SELECT 20, E'two\\nlines', 'x'");
    assertThat(run.out())
        .isEqualTo(
            """
             id | name  | Nothing
            ----+-------+---------
              1 | häß   | NULL
             20 | two  +| x
                | lines |
            (2 rows)

            """);
    assertThat(run.code()).isZero();
  }

  @Test
  void rowsArePrintedForPrograms() {
    String query =
        "SELECT 1 AS a, 1.50 AS b, true AS c, NULL AS d, '' AS e, '{\"k\":[1]}'::jsonb AS f";
    assertThat(sql("-o", "json", "-e", query).out())
        .isEqualTo("{\"a\":1,\"b\":1.50,\"c\":true,\"d\":null,\"e\":\"\",\"f\":{\"k\": [1]}}\n");
    assertThat(sql("-o", "csv", "-e", query).out())
        .isEqualTo("a,b,c,d,e,f\n1,1.50,t,,\"\",\"{\"\"k\"\": [1]}\"\n");
  }

  @Test
  void aScriptStopsAtTheFirstErrorAndSaysWhere() throws IOException {
    Path script = directory.resolve("script.sql");
    Files.writeString(script, "CREATE TABLE stop (id int);\nSELECT\n  nowhere;\nSELECT 'after';\n");
    Run run = sql("-f", script.toString());
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.out()).isEqualTo("CREATE TABLE\n");
    assertThat(run.err())
        .isEqualTo(
            """
            ERROR:  column "nowhere" does not exist
            LINE 2:   nowhere
                      ^
            SQLSTATE:  42703
            AT:  %s, line 3
            """
                .formatted(script));
    Run on = sql("--keep-going", "-f", script.toString());
    assertThat(on.code()).isEqualTo(1);
    assertThat(on.out()).contains("after");
    assertThat(sql("-f", "/no/such/file").err()).contains("cannot be read");
  }

  @Test
  void dataIsCopiedFromAScriptAndOutAgain() {
    Run run =
        piped(
            """
            CREATE TABLE goods (id int PRIMARY KEY, name text NOT NULL);
            COPY goods FROM stdin;
            1\tapple
            2\tsemi;colon
            \\.
            COPY goods TO STDOUT (FORMAT csv);
            """);
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).isEqualTo("CREATE TABLE\nCOPY 2\n1,apple\n2,semi;colon\n");
    Run failed =
        piped("COPY goods FROM stdin;\n1\tagain\n3\tpear\n\\.\nSELECT 'next';\n", "--keep-going");
    assertThat(failed.err()).contains("SQLSTATE:  23505", "AT:  standard input, line 2");
    assertThat(failed.out()).contains("next").doesNotContain("ERROR");
    Path file = directory.resolve("goods.csv");
    assertThat(piped("\\copy goods TO '" + file + "' (FORMAT csv)").out()).isEqualTo("COPY 2\n");
    Run back =
        piped("DELETE FROM goods;\n\\copy goods FROM '" + file + "' WITH (FORMAT csv)\n\\copy x");
    assertThat(back.out()).isEqualTo("DELETE 2\nCOPY 2\n");
    assertThat(back.code()).isEqualTo(1);
    Run again =
        piped(
            """
            COPY goods FROM stdin \\g
            3\tpear
            \\.
            DELETE FROM goods WHERE id = 3 \\g
            \\g
            \\COPY (SELECT 1) TO STDOUT
            DELETE FROM goods \\g file
            """);
    assertThat(again.out()).isEqualTo("COPY 1\nDELETE 1\nDELETE 0\n1\n");
    assertThat(again.err()).contains("\\g: files, pipes and options are not supported");
  }

  @Test
  void tablesAreDescribed() {
    Run made =
        sql(
            "-e",
            "CREATE TABLE parent (id int PRIMARY KEY); "
                + "CREATE TABLE child (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, "
                + "p int NOT NULL REFERENCES parent, t text DEFAULT 'x' CHECK (t <> '')); "
                + "CREATE INDEX child_t ON child (t) WHERE p > 0; "
                + "CREATE VIEW seen AS SELECT id FROM parent");
    assertThat(made.err()).isEmpty();
    String child = piped("\\d child").out();
    assertThat(child)
        .contains("Table \"public.child\"")
        .contains(" id     | bigint  | not null | generated always as identity")
        .contains("\"child_pkey\" PRIMARY KEY, btree (id)")
        .contains("\"child_t\" btree (t) WHERE")
        .contains("\"child_t_check\" CHECK (")
        .contains("\"child_p_fkey\" FOREIGN KEY (p) REFERENCES parent(id)");
    assertThat(piped("\\d parent").out()).contains("TABLE \"child\" CONSTRAINT \"child_p_fkey\"");
    assertThat(piped("\\d seen").out()).contains("View definition:").contains("SELECT");
    assertThat(piped("\\dt\n\\di\n\\dn\n\\l\n\\conninfo").out())
        .contains("child_t", "public", "halcyon", CLUSTER.routerAddress());
    Run missing = piped("\\d nothing");
    assertThat(missing.code()).isEqualTo(1);
    assertThat(missing.err()).contains("Did not find any relation named \"nothing\"");
    assertThat(piped("\\unknown").err()).contains("\\? lists the commands");
  }

  @Test
  void rowsAreShownExpanded() {
    assertThat(piped("\\x\nSELECT 1 AS a, 'b' AS long_name;").out())
        .isEqualTo(
            """
            Expanded display is on.
            -[ RECORD 1 ]
            a         | 1
            long_name | b

            """);
  }

  @Test
  void outputThatIsLostIsAFailure() throws IOException {
    OutputStream full = OutputStream.nullOutputStream();
    full.close();
    try (Terminal terminal =
        Terminal.of(InputStream.nullInputStream(), full, OutputStream.nullOutputStream(), false)) {
      assertThat(
              Run.execute(
                  terminal,
                  "sql",
                  "--router=" + CLUSTER.routerAddress(),
                  "-o",
                  "csv",
                  "-e",
                  "SELECT 1"))
          .isEqualTo(1);
    }
  }

  @Test
  void aDumpCreatesItsDatabaseAndFillsIt() throws IOException {
    Path dump = directory.resolve("dump.sql");
    Files.writeString(
        dump,
        """
        \\restrict k1
        SET client_encoding = 'LATIN1';
        CREATE DATABASE "my shop's";
        \\unrestrict k1
        \\encoding SQL_ASCII
        \\connect -reuse-previous=on "dbname='my shop\\'s'"
        \\restrict k1
        SET client_encoding = 'LATIN1'; CREATE TABLE café (id int, v text);
        CREATE FUNCTION twice(n int) RETURNS int LANGUAGE sql
        BEGIN ATOMIC
          SELECT CASE WHEN n > 0 THEN n * 2 END;
        END;
        /* data */ COPY café FROM stdin (FORMAT csv); INSERT INTO café VALUES (twice(1), E'\\';');
        1,"é\r
        x"
        \\.
        INSERT INTO café VALUES (3, 'a\r
        b\rc');
        \\unrestrict k1
        """,
        ISO_8859_1);
    Run loaded = sql("-f", dump.toString());
    assertThat(loaded.err()).isEmpty();
    assertThat(sql("-d", "my shop's", "-o", "csv", "-e", "SELECT * FROM café ORDER BY 1").out())
        .isEqualTo("id,v\n1,\"é\r\nx\"\n2,';\n3,\"a\r\nb\rc\"\n");
  }

  @Test
  void variablesAreReplacedAndSwitchesObeyed() {
    Run run =
        piped(
            """
            \\set name 'O''Neil;'
            \\set ON_ERROR_STOP off
            \\echo loading :name
            SELECT :'name'::text AS :"name", ':name' AS plain;
            SELECT nothing;
            \\set ON_ERROR_STOP on
            \\set AUTOCOMMIT off
            \\echo not reached
            """,
            "-o",
            "csv");
    assertThat(run.out()).isEqualTo("loading O'Neil;\nO'Neil;,plain\nO'Neil;,:name\n");
    assertThat(run.err())
        .contains("AT:  standard input, line 5")
        .endsWith("AUTOCOMMIT can only be on\nAT:  standard input, line 7\n");
    assertThat(run.code()).isEqualTo(1);
  }

  @Test
  void aScriptCannotLeaveARestrictionOrGoOnInTheWrongDatabase() {
    Run restricted = piped("\\restrict a\n\\unrestrict b\n\\echo out\n", "--keep-going");
    assertThat(restricted.out()).isEmpty();
    assertThat(restricted.err()).contains("wrong key", "only \\unrestrict is allowed");
    Run lost = piped("\\connect nowhere\nSELECT 1;\n", "--keep-going");
    assertThat(lost.out()).isEmpty();
    assertThat(lost.code()).isEqualTo(1);
  }

  @Test
  void filesAreCopiedInTheirEncoding() throws IOException {
    Path windows = Files.writeString(directory.resolve("w.csv"), "id,v\r\n1,Renée\r\n", ISO_8859_1);
    Path wide = Files.writeString(directory.resolve("u.csv"), "\uFEFF2,Łoś\r\n", UTF_16LE);
    Path copy = directory.resolve("copy.csv");
    Run run =
        piped(
            """
            CREATE TEMP TABLE people (id int, v text);
            \\copy people FROM '%s' (FORMAT csv, HEADER)
            \\copy people FROM '%1$s' (FORMAT csv, HEADER, ENCODING 'WIN1252')
            \\copy people FROM %s csv
            \\copy (SELECT v FROM people WHERE id = 1) TO '%s' csv encoding 'latin1'
            \\copy (SELECT v FROM people ORDER BY id) TO STDOUT
            """
                .formatted(windows, wide, copy),
            "--keep-going");
    assertThat(run.err()).startsWith("error: \\copy: " + windows + ": line 2: not UTF-8 (0xe9)");
    assertThat(run.out()).isEqualTo("CREATE TABLE\nCOPY 1\nCOPY 1\nCOPY 1\nRenée\nŁoś\n");
    assertThat(copy).content(ISO_8859_1).isEqualTo("Renée\n");
    assertThat(piped("\\copy (SELECT 'Ł') TO '" + copy + "' (ENCODING 'LATIN1')").err())
        .contains("line 1: the row has a character that ISO-8859-1 lacks");
  }

  @Test
  void aScriptIsReadInTheEncodingThatIsGiven() throws IOException {
    Path script =
        Files.writeString(directory.resolve("l.sql"), "\nSELECT length('café') n;", ISO_8859_1);
    assertThat(sql("-f", script.toString()).err())
        .startsWith("error: " + script + ": line 2: not UTF-8");
    assertThat(sql("-o", "csv", "--encoding", "latin1", "-f", script.toString()).out())
        .isEqualTo("n\n4\n");
  }

  @Test
  void aCopyInAnArgumentReadsStandardInput() {
    assertThat(piped("1\n2\n", "-e", "CREATE TEMP TABLE n (n int); COPY n FROM STDIN").out())
        .endsWith("COPY 2\n");
  }

  @Test
  void namesAndMessagesCannotCommandTheTerminal() {
    Run run =
        sql(
            "-e",
            "SELECT 1 AS \"a\n\u001b[2J\"; DO $$ BEGIN RAISE NOTICE E'x\\nERROR: \\033'; END $$; TABLE \"t\n\u001b\"");
    assertThat(run.out()).startsWith(" a\\n\\x1B[2J\n");
    assertThat(run.err())
        .startsWith("NOTICE:  x\n    ERROR: \\x1B\nERROR:  relation \"t\\n\\x1B\" does not exist\n")
        .doesNotContain("\u001b");
  }

  @Test
  void formulasAreTextForSpreadsheetsOnly() {
    String query = "SELECT '=1+1' AS \"@a\", -1 AS b";
    assertThat(sql("-o", "csv", "-e", query).out()).isEqualTo("@a,b\n=1+1,-1\n");
    assertThat(sql("-o", "spreadsheet", "-e", query).out()).isEqualTo("\uFEFF'@a,b\n'=1+1,-1\n");
  }
}
