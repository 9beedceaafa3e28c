package io.halcyon.sql.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `COPY FROM` with files as people save them.
class CopyFromTest {
  private static final String TOWNS =
      """
      create domain short as text check (length(value) < 9);
      create table towns (id int primary key, name short not null check (name <> 'bad'),
        inverse int generated always as (1000 / id) stored);
      """;

  private final SessionRunner session = new SessionRunner();

  private void copy(String sql, byte[] data, int piece) {
    session.toCopy.clear();
    for (int at = 0; at < data.length; at += piece) {
      session.toCopy.add(Arrays.copyOfRange(data, at, Math.min(data.length, at + piece)));
    }
    var _ = session.run(sql);
  }

  private SqlError refusal(String sql, byte[] data) {
    return catchThrowableOfType(SqlError.class, () -> copy(sql, data, 4096));
  }

  private static byte[] lines(int count, int odd, String line) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> i == odd ? line : i + ",town")
        .collect(Collectors.joining("\n"))
        .getBytes(Charset.forName("windows-1252"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          1501,            | 23502
          1501,bad         | 23514
          1501,far too long| 23514
          7,twin           | 23505
          1500,twin        | 23505
          0,zero           | 22012
          x,town           | 22P02
          1501             | 22P04
          1501,a,b         | 22P04
          1501,"open       | 22P04
          1501,Renée       | 22021
          """)
  void anErrorNamesItsLine(String line, String state) {
    var _ = session.run(TOWNS);
    // Into an empty table rows are gathered, and from 5,000 on into a new one they are loaded.
    for (String before : List.of("", "truncate towns; ", "insert into towns values (-1, 'a'); ")) {
      SqlError error = refusal(before + "copy towns from stdin csv", lines(6000, 1501, line));
      assertThat(error.sqlState()).isEqualTo(state);
      assertThat(error.context()).matches("COPY towns, line 1501(, column .*)?");
    }
    assertThat(session.run("select count(*) from towns")).containsExactly("0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"41,refused | P0001", "41, | 23502", "39,twin | 23505"})
  void linesStayRightWhenATriggerDropsRows(String line, String state) {
    var _ =
        session.run(
            TOWNS
                + """
                create function odd() returns trigger language plpgsql as $$ begin
                  if new.name = 'refused' then raise 'no'; end if;
                  if new.id % 2 = 0 then return null; end if;
                  return new;
                end $$;
                create trigger odd before insert on towns for each row execute function odd()
                """);
    SqlError error = refusal("copy towns from stdin csv", lines(60, 41, line));
    assertThat(error.sqlState()).isEqualTo(state);
    assertThat(error.context()).isEqualTo("COPY towns, line 41");

    copy("copy towns from stdin csv", lines(60, 0, ""), 100);
    assertThat(session.run("select count(*), sum(inverse) from towns")).containsExactly("30,2669");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void theHeaderAndLinesWithinQuotesCount(String end) {
    var _ = session.run(TOWNS);
    byte[] data = String.join(end, "id,name", "1,\"a", "b\"", "2,bad", "").getBytes(UTF_8);
    assertThat(refusal("copy towns from stdin csv header", data).context())
        .isEqualTo("COPY towns, line 4");
  }

  @ParameterizedTest
  @CsvSource({
    "WIN1252, windows-1252, Renée €",
    "latin-2, ISO-8859-2, Łódź",
    "koi8r, KOI8-R, Омск",
    // The second byte of each is a backslash.
    "SJIS, windows-31j, 表ソ",
    "GBK, GBK, 乗"
  })
  void declaredEncodingsAreReadInAnyPiecesAndWritten(String encoding, String charset, String name) {
    var _ = session.run(TOWNS);
    byte[] data = ("1\t" + name + "\n").getBytes(Charset.forName(charset));
    copy("copy towns from stdin (encoding '" + encoding + "')", data, 1);
    assertThat(session.run("select name from towns")).containsExactly(name);

    var _ = session.run("set client_encoding = '" + encoding + "'; copy towns to stdout");
    assertThat(session.copied.toByteArray()).isEqualTo(data);
  }

  @Test
  void namesOfObjectsAreResolvedAtAnyDepth() {
    session.run(
        """
        create role clerk; create type link as (tabs regclass[]);
        create table t (tab regclass, type regtype, owner regrole, links link[])
        """);

    copy("copy t from stdin", "public.t\tlink\tclerk\t{\"({t})\"}".getBytes(UTF_8), 4096);

    assertThat(session.run("select tab, type, owner, links[1].tabs[1] from t"))
        .containsExactly("t,link,clerk,t");
    assertThat(refusal("copy t (tab) from stdin", "t\nabsent".getBytes(UTF_8)))
        .hasMessage("relation \"absent\" does not exist");
    assertThat(session.run("select count(*) from t")).containsExactly("1");
  }

  @Test
  void whatAnEncodingLacksIsRefused() {
    var _ = session.run(TOWNS + "insert into towns values (9, '日本')");
    SqlError read =
        refusal(
            "copy towns from stdin (encoding 'WIN1252')",
            new byte[] {'1', '\t', 'a', '\n', '2', '\t', (byte) 0x81});
    assertThat(read.sqlState()).isEqualTo("22P05");
    assertThat(read.context()).isEqualTo("COPY towns, line 2");
    assertThat(refusal("copy towns to stdout (encoding 'LATIN1')", new byte[0]).sqlState())
        .isEqualTo("22P05");
    assertThat(refusal("copy towns to stdout (encoding 'nothing')", new byte[0]).sqlState())
        .isEqualTo("22023");
  }

  @ParameterizedTest
  @ValueSource(strings = {"x-UTF-16LE-BOM", "UTF-16", "UTF-16LE", "UTF-16BE"})
  void utf16IsRefusedAlsoWhenOnlyAHeaderSeemsToBeThere(String charset) {
    var _ = session.run(TOWNS);
    byte[] data = "id,name\r\n1,Ann\r\n".getBytes(Charset.forName(charset));
    SqlError error = refusal("copy towns from stdin csv header", data);
    assertThat(error.sqlState()).isEqualTo("22021");
    assertThat(error.hint()).contains("UTF-16");
    assertThat(error.context()).isEqualTo("COPY towns, line 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"csv", "text"})
  void aByteOrderMarkIsSkippedButOneThatIsStoredSurvives(String format) {
    var _ = session.run("create table words (word text)");
    copy("copy words from stdin (format " + format + ")", "\uFEFFa\n".getBytes(UTF_8), 1);
    assertThat(session.run("select word from words")).containsExactly("a");
    assertThat(session.notices).singleElement().asString().contains("byte-order mark");

    var _ = session.run("copy (select '\uFEFFb') to stdout (format " + format + ")");
    copy("copy words from stdin (format " + format + ")", session.copied.toByteArray(), 1);
    assertThat(session.run("select word from words order by 1")).containsExactly("a", "\uFEFFb");
  }

  @Test
  void theLikelyCauseIsNamed() {
    var _ = session.run(TOWNS);
    String sql = "copy towns from stdin csv";
    assertThat(refusal(sql, "1;Ann\n".getBytes(UTF_8)).hint()).contains("DELIMITER ';'");
    assertThat(refusal(sql, "1,Ann\n\n2,Bob".getBytes(UTF_8)).hint()).contains("empty");
    assertThat(
            refusal("copy towns from stdin (format csv, header match)", "id,nom\n".getBytes(UTF_8)))
        .hasMessage("column name mismatch in header line field 2: got \"nom\", expected \"name\"");
  }

  @Test
  void dataAfterTheEndMarkerIsAnError() {
    var _ = session.run(TOWNS);
    String sql = "copy towns from stdin csv";
    assertThat(refusal(sql, "1,Ann\n\\.\n2,Bob\n".getBytes(UTF_8)).sqlState()).isEqualTo("22P04");
    assertThat(session.run("table towns")).isEmpty();

    copy(sql, "1,Ann\n\\.\n\n".getBytes(UTF_8), 5);
    assertThat(session.run("table towns")).hasSize(1);
  }

  @Test
  void defaultsAndTriggersSeeTheSerialValueOfTheirOwnRow() {
    session.run(
        """
        create table bill (id serial, label text default 'no-' || currval('bill_id_seq'), buyer text);
        create function stamp() returns trigger language plpgsql as $$
          begin new.buyer := new.buyer || currval('bill_id_seq'); return new; end $$
        """);
    byte[] buyers = {'a', '\n', 'b', '\n'};

    copy("copy bill (buyer) from stdin", buyers, 4096);
    session.run("create trigger stamp before insert on bill for each row execute function stamp()");
    copy("copy bill (buyer) from stdin", buyers, 4096);

    assertThat(session.run("select * from bill order by id"))
        .containsExactly("1,no-1,a", "2,no-2,b", "3,no-3,a3", "4,no-4,b4");
  }
}
