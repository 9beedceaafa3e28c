package io.halcyon.integration.sql.protocol;

import static io.halcyon.integration.sql.protocol.RawSession.FLUSH;
import static io.halcyon.integration.sql.protocol.RawSession.SYNC;
import static io.halcyon.integration.sql.protocol.RawSession.bind;
import static io.halcyon.integration.sql.protocol.RawSession.bytes;
import static io.halcyon.integration.sql.protocol.RawSession.execute;
import static io.halcyon.integration.sql.protocol.RawSession.message;
import static io.halcyon.integration.sql.protocol.RawSession.parse;
import static io.halcyon.integration.sql.protocol.RawSession.query;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Eventually;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.testkit.SharedCluster;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGResultSetMetaData;
import org.postgresql.util.PGobject;

/// PostgreSQL's protocol where drivers differ, and from clients that are none.
@Tag("smoke")
class WireProtocolIT {
  private static final int DAMAGED_SESSIONS = 400;
  private static final int VALUES_OF_EACH_TYPE = 60;

  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.ofNodes(1);

  private static RawSession raw() throws IOException {
    return new RawSession(CLUSTER.routerPostgresAddress(), "database", CLUSTER.database());
  }

  private static Connection connect() throws SQLException {
    return CLUSTER.connect("prepareThreshold=-1");
  }

  /// Only an autocommit statement builds the index of a large table as a job.
  @Test
  void aStatementIsAloneWhateverCannotFailBeforeItsSync() throws IOException {
    byte[] close = message('C', (byte) 'P', "");
    byte[] describe = bytes(message('D', (byte) 'P', ""), message('D', (byte) 'S', ""));
    try (RawSession session = raw()) {
      var _ = session.ask(query("create table lone as select generate_series(1, 6000) a"));
      for (byte[] between : List.of(FLUSH, close, describe, bytes(describe, FLUSH, close, FLUSH))) {
        byte[] create = parse("create index on lone (a)");
        assertThat(session.ask(create, bind("", false), execute("", 0), between, SYNC))
            .contains("C")
            .noneMatch(answer -> answer.startsWith("E"));
      }
      assertThat(session.ask(query("show jobs")))
          .filteredOn(row -> row.contains("succeeded lone"))
          .hasSize(4);
    }
  }

  @Test
  void aPortalsLastTagCountsTheRowsOfItsLastExecute() throws IOException {
    byte[] rows = bytes(parse("select generate_series(1, 4)"), bind("", false));
    try (RawSession session = raw()) {
      assertThat(session.askTags(rows, execute("", 3), execute("", 3), SYNC))
          .contains("CSELECT 1\0");
      assertThat(session.askTags(rows, execute("", 4), execute("", 4), SYNC))
          .contains("CSELECT 0\0");
    }
  }

  @Test
  void aMessageThatFailsBeforeSyncRollsTheStatementBack() throws IOException {
    byte[] insert = bytes(parse("insert into undone values (1)"), bind("", false), execute("", 0));
    byte[] describe = message('D', (byte) 'P', "");
    try (RawSession session = raw()) {
      var _ = session.ask(query("create table undone (a int)"));
      for (byte[] failing :
          List.of(
              message('D', (byte) 'S', "missing"),
              message('C', (byte) '?', ""),
              bytes(message('C', (byte) 'P', ""), describe))) {
        assertThat(session.ask(insert, failing, SYNC)).anyMatch(answer -> answer.startsWith("E"));
      }
      session.send(insert, FLUSH);
      assertThat(session.until("C")).containsExactly("1", "2", "C");
      assertThat(session.ask(parse("nonsense"), SYNC)).containsExactly("E 42601", "Z");
      assertThat(session.ask(query("select count(*) from undone"))).contains("D 0");
    }
  }

  @Test
  void aRefusedPrepareTransactionEndsTheTransaction() throws IOException {
    byte[] prepare = query("prepare transaction 'one'");
    try (RawSession session = raw()) {
      var _ = session.ask(query("begin; create table unprepared (a int); savepoint s"));
      assertThat(session.ask(prepare)).containsExactly("E 0A000", "Z");
      assertThat(session.ask(query("table unprepared"))).containsExactly("E 42P01", "Z");
      assertThat(session.askTags(prepare)).containsExactly("N", "CROLLBACK\0", "Z");
      var _ = session.ask(query("begin; select 1 / 0"));
      assertThat(session.askTags(prepare)).containsExactly("CROLLBACK\0", "Z");
      assertThat(session.ask(query("select 1"))).contains("D 1");
    }
  }

  @Test
  void aColumnsOriginIsItsViewOrTheTableBehindItsWithQuery() throws SQLException {
    try (Connection connection = connect()) {
      run(
          connection,
          "create table base (a int, b int)",
          "create view shown as select b from base");
      Map<String, String> origins =
          Map.of(
              "select b x from shown", "shown.b",
              "with c as (select b from base) table c", "base.b",
              "with c as (delete from base returning b) table c", "base.b",
              "insert into base default values returning b x", "base.b",
              "table shown union all table shown", ".");
      for (var each : origins.entrySet()) {
        try (PreparedStatement statement = connection.prepareStatement(each.getKey())) {
          PGResultSetMetaData columns = (PGResultSetMetaData) statement.getMetaData();
          assertThat(columns.getBaseTableName(1) + "." + columns.getBaseColumnName(1))
              .isEqualTo(each.getValue());
        }
      }
    }
  }

  @Test
  void textIsConvertedFromAndToTheClientsEncoding() throws IOException {
    byte[] latin = {'R', (byte) 0xe9};
    try (RawSession session = raw()) {
      assertThat(session.ask(query("set client_encoding = 'windows-1252'; select chr(8364)")))
          .containsExactly("C", "T", "D 80", "C", "S client_encoding=WIN1252", "Z");
      byte[] sql = "select 'é', ascii('é')\0".getBytes(StandardCharsets.ISO_8859_1);
      assertThat(session.ask(message('Q', (Object) sql))).contains("D e9 233");
      assertThat(
              session.ask(
                  parse("select $1::text, array[$1], convert_to($1, 'UTF8')"),
                  bind("", true, latin),
                  execute("", 0),
                  SYNC))
          .contains("D 52e9 00000001000000000000001900000001000000010000000252e9 52c3a9");
      assertThat(session.ask(query("select chr(26085)"))).containsExactly("T", "E 22P05", "Z");
      assertThat(session.ask(query("select chr(26085)::int"))).contains("E 22P02");
      assertThat(session.ask(query("begin; set client_encoding = utf8; rollback; select chr(233)")))
          .contains("D e9");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          select * from jar where a = $1 | alter table jar add b int                  | 0A000 | RevalidateCachedQuery
          select * from jar where $1 = 1 | alter table jar rename a to b              | 0A000 | RevalidateCachedQuery
          insert into jar values ($1)    | alter table jar alter a type int using 1   | 42804 | transformAssignedExpr
          delete from jar where a = $1   | alter table jar rename a to b              | 42703 |
          """)
  void aStaleStatementFailsBeforeBindComplete(
      String statement, String change, String state, @Nullable String routine) throws IOException {
    byte[] bind = RawSession.bindNamed("kept", "1");
    byte[] describe = message('D', (byte) 'P', "");
    try (RawSession session = raw()) {
      var _ = session.ask(query("drop table if exists jar; create table jar (a text)"));
      assertThat(
              session.ask(message('P', "kept", statement, (short) 0), bind, execute("", 0), SYNC))
          .containsExactly("1", "2", "C", "Z");
      assertThat(session.ask(query(change))).containsExactly("C", "Z");

      for (byte[][] request :
          List.of(
              new byte[][] {bind, execute("", 0), SYNC},
              new byte[][] {bind, describe, execute("", 0), SYNC},
              new byte[][] {bind, execute("", 0), bind, execute("", 0), SYNC},
              new byte[][] {bind, describe, SYNC},
              new byte[][] {message('D', (byte) 'S', "kept"), SYNC})) {
        assertThat(session.ask(request)).containsExactly("E " + state, "Z");
        assertThat(session.lastError().stream().filter(field -> field.startsWith("R")))
            .containsExactlyElementsOf(routine == null ? List.of() : List.of("R" + routine));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"0, true", "off, true", "No, true", "false, true", "1, false", "database, true"})
  void onlyPhysicalReplicationIsRefused(String value, boolean served) throws IOException {
    try (RawSession session =
        new RawSession(CLUSTER.routerPostgresAddress(), "replication", value)) {
      assertThat(session.lastError().contains("C0A000")).isEqualTo(!served);
      if (served) {
        assertThat(session.ask(query("select 1"))).contains("D 1");
      }
    }
  }

  @Test
  void anErrorIsSentWithoutASync() throws IOException {
    try (RawSession session = raw()) {
      session.send(parse("selec"), FLUSH);
      assertThat(session.until("E")).containsExactly("E 42601");
      assertThat(session.ask(SYNC)).containsExactly("Z");
    }
  }

  @Test
  void rowsAndBitsHaveABinaryFormat() throws IOException {
    try (RawSession session = raw()) {
      byte[] bits = bytes(3, (byte) 0xa0);
      assertThat(
              session.ask(
                  parse("select row(1, null::text), $1::varbit"),
                  bind("", true, bits),
                  execute("", 0),
                  SYNC))
          .contains("D 0000000200000017000000040000000100000019ffffffff 00000003a0");
    }
  }

  @Test
  void binaryValuesWithoutATextFormAreRefused() throws IOException {
    Map<String, byte[]> absurd =
        Map.of(
            "date", bytes(Integer.MAX_VALUE - 1),
            "timestamp", bytes(Long.MAX_VALUE - 1),
            "timestamptz", bytes(Long.MIN_VALUE + 1),
            "time", bytes(-1L),
            "timetz", bytes(-1L, 0));
    try (RawSession session = raw()) {
      for (Map.Entry<String, byte[]> each : absurd.entrySet()) {
        assertThat(
                session.ask(
                    parse("select $1::" + each.getKey()), bind("", false, each.getValue()), SYNC))
            .as(each.getKey())
            .containsExactly("1", "E 22008", "Z");
      }
    }
  }

  @Test
  void cursorsAndPortalsShareANamespace() throws IOException {
    try (RawSession session = raw()) {
      session.ask(query("begin"));
      session.ask(
          parse("declare c cursor for select $1::int + 1"),
          bind("", false, bytes(6)),
          execute("", 0),
          SYNC);
      assertThat(session.ask(message('D', (byte) 'P', "c"), SYNC)).containsExactly("T", "Z");
      assertThat(session.ask(query("fetch c"))).contains("D 7");

      session.ask(parse("select generate_series(1, 3)"), bind("p", false), execute("p", 1), SYNC);
      session.ask(query("move 1 p"));
      assertThat(session.ask(execute("p", 0), execute("p", 0), SYNC))
          .containsExactly("D 3", "C", "C", "Z");
    }
  }

  @Test
  void everyChangeOfASettingIsReported() throws IOException {
    try (RawSession session = raw()) {
      assertThat(session.ask(query("begin; set local timezone = 'Asia/Tokyo'")))
          .contains("S TimeZone=Asia/Tokyo");
      assertThat(session.ask(query("commit"))).containsExactly("C", "S TimeZone=UTC", "Z");
      assertThat(session.ask(query("select set_config('application_name', 'a', false)")))
          .contains("S application_name=a");
    }
  }

  @Test
  void theFastPathIsRefusedAndTheSessionContinues() throws IOException {
    try (RawSession session = raw()) {
      assertThat(session.ask(message('F', 89, (short) 0, (short) 0, (short) 0)))
          .containsExactly("E 0A000", "Z");
      assertThat(session.ask(query("select 1"))).contains("D 1");
    }
  }

  @Test
  void parametersMayNameObjectsAndBeOfTheUsersTypes() throws SQLException {
    try (Connection connection = connect();
        PreparedStatement statement = connection.prepareStatement("select nextval(?), ?")) {
      run(connection, "create sequence counter", "create type mood as enum ('fine')");
      PGobject mood = new PGobject();
      mood.setType("mood");
      mood.setValue("fine");
      statement.setObject(1, "counter", Types.OTHER);
      statement.setObject(2, mood);
      assertThat(first(statement)).containsExactly("1", "fine");
    }
  }

  @Test
  void anEmptyArrayOfADriverIsTheEmptyArray() throws SQLException {
    try (Connection connection = connect();
        PreparedStatement statement = connection.prepareStatement("select ? = '{}'::int[]")) {
      statement.setObject(1, new int[0]);
      assertThat(first(statement)).containsExactly("t");
    }
  }

  @Test
  void aDriverRepreparesSelectStarAfterAColumnIsAdded() throws SQLException {
    try (Connection connection = connect();
        Connection other = connect();
        PreparedStatement statement = connection.prepareStatement("select * from growing")) {
      run(other, "create table growing (a int)", "insert into growing values (1)");
      assertThat(first(statement)).containsExactly("1");
      run(other, "alter table growing add b int default 2");
      assertThat(first(statement)).containsExactly("1", "2");
    }
  }

  private static List<String> first(PreparedStatement statement) throws SQLException {
    try (ResultSet row = statement.executeQuery()) {
      List<String> values = new ArrayList<>();
      assertThat(row.next()).isTrue();
      for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
        values.add(row.getString(i));
      }
      return values;
    }
  }

  /// Whatever bytes are taken for a value, it can be written as a text that means the same.
  @SeededTest(runs = 2)
  @Tag("release")
  void noBinaryValueBreaksAStatement(RandomGenerator random) throws IOException {
    short one = 1;
    Map<String, byte[]> sound = new TreeMap<>();
    List.of("date", "int4", "float4", "oid").forEach(type -> sound.put(type, bytes(5)));
    List.of("time", "timestamp", "timestamptz", "float8")
        .forEach(type -> sound.put(type, bytes(5L)));
    sound.put("timetz", bytes(5L, 3600));
    sound.put("interval", bytes(5L, 6, 7));
    sound.put("numeric", bytes((short) 2, one, (short) 0, one, one, one));
    sound.put("varbit", bytes(9, one));
    sound.put("inet", bytes((byte) 2, (byte) 24, (byte) 0, (byte) 4, 77));
    sound.put("jsonb", bytes((byte) 1, "[1, {\"a\": 2}]".getBytes(StandardCharsets.UTF_8)));
    sound.put("int4[]", bytes(2, 0, 23, 1, 1, 2, 1, 4, 7, -1));
    try (RawSession session = raw()) {
      for (Map.Entry<String, byte[]> each : sound.entrySet()) {
        String sql = "select $1::%1$s::text::%1$s::text = $1::%1$s::text".formatted(each.getKey());
        for (int i = 0; i < VALUES_OF_EACH_TYPE; i++) {
          byte[] value = damaged(each.getValue(), random);
          List<String> answers =
              session.ask(parse(sql), bind("", false, value), execute("", 0), SYNC);
          assertThat(answers.contains("2") ? answers.get(2) : answers.get(1))
              .as("%s of %s", each.getKey(), HexFormat.of().formatHex(value))
              .matches(answers.contains("2") ? "D t" : "E (22|53|54).*");
        }
      }
    }
  }

  @SeededTest(runs = 2)
  @Tag("release")
  void noDamagedMessageBreaksASession(RandomGenerator random) throws IOException {
    short one = 1;
    List<byte[]> messages =
        List.of(
            query("begin"),
            query("rollback"),
            query("create temp table t (a int, b text); copy t from stdin"),
            query("create temp table t (a int, b text); copy t from stdin binary"),
            query("declare p scroll cursor with hold for select generate_series(1, 3)"),
            query("fetch last p"),
            parse("select $1::int, 'a' from generate_series(1, 3)"),
            parse("fetch p"),
            parse(""),
            message('P', "s", "select $1", one, 23),
            bind("", true, bytes(1)),
            bind("p", false, bytes(1)),
            bind("", false),
            message('B', "", "s", (short) 0, one, -1, (short) 0),
            message('D', (byte) 'S', ""),
            message('D', (byte) 'P', "p"),
            execute("", 0),
            execute("p", 1),
            message('C', (byte) 'P', "p"),
            message('C', (byte) 'S', "s"),
            message('d', (Object) "1\ta\n".getBytes(StandardCharsets.UTF_8)),
            message('c'),
            message('f', "no"),
            SYNC,
            SYNC,
            FLUSH);
    for (int i = 0; i < DAMAGED_SESSIONS; i++) {
      byte[][] said = new byte[12][];
      Arrays.setAll(
          said, _ -> perhapsDamaged(messages.get(random.nextInt(messages.size())), random));
      try (RawSession session = raw()) {
        session.send(said);
        assertThat(session.hangUp())
            .as("after %s", HexFormat.of().formatHex(bytes((Object[]) said)))
            .allMatch(answer ->
                answer.matches("[123CDEGHINSTZcdnst]( .*)?") && !answer.startsWith("E XX"));
      } catch (SocketException reset) {
        // The server has ended a session whose further messages it had not read.
      }
    }
    try (RawSession session = raw()) {
      assertThat(session.ask(query("select 1"))).contains("D 1");
    }
  }

  /// Mostly the length stays right: else nothing behind it would be looked at.
  private static byte[] perhapsDamaged(byte[] message, RandomGenerator random) {
    return switch (random.nextInt(40)) {
      case 0 -> damaged(message, random);
      case 1, 2, 3, 4, 5 ->
          message(
              (char) message[0],
              (Object) damaged(Arrays.copyOfRange(message, 5, message.length), random));
      default -> message;
    };
  }

  private static byte[] damaged(byte[] sound, RandomGenerator random) {
    int length = random.nextInt(8) == 0 ? random.nextInt(sound.length + 3) : sound.length;
    byte[] bytes = Arrays.copyOf(sound, length);
    int[] telling = {0, 1, 0x7f, 0x80, 0xff, random.nextInt(256)};
    for (int left = random.nextInt(3); left >= 0 && length > 0; left--) {
      bytes[random.nextInt(length)] = (byte) telling[random.nextInt(telling.length)];
    }
    return bytes;
  }

  @Test
  void theNextTransactionHasItsOwnTime() throws IOException {
    for (String next : List.of("commit and chain", "rollback and chain", "commit; begin")) {
      try (RawSession session = raw()) {
        session.ask(query("begin"));
        List<String> before = session.ask(query("select now()"));
        List<String> yes = session.ask(query("select true as later"));
        Eventually.isEqualTo(
            "a later time",
            () -> session.ask(query("select clock_timestamp() > now() + interval '1ms' as later")),
            yes);
        session.ask(query(next));
        assertThat(session.ask(query("select now()"))).as(next).isNotEqualTo(before);
      }
    }
  }

  @Test
  void enumParametersUseTheCurrentLabels() throws SQLException {
    try (Connection connection = connect();
        Connection other = connect();
        PreparedStatement statement =
            connection.prepareStatement("insert into staged values (?) returning s::text")) {
      run(other, "create type stage as enum ('new')", "create table staged (s stage)");
      statement.setObject(1, "new", Types.OTHER);
      assertThat(first(statement)).containsExactly("new");
      run(other, "alter type stage rename value 'new' to 'old'");
      run(other, "alter type stage add value 'new'", "alter type stage add value 'sent'");
      assertThat(first(statement)).containsExactly("new");
      statement.setObject(1, "sent", Types.OTHER);
      assertThat(first(statement)).containsExactly("sent");
    }
  }

  @Test
  void aPortalReadsTheSnapshotOfItsBind() throws IOException {
    try (RawSession session = raw()) {
      session.ask(query("create table bound_early (a int)"));
      session.ask(query("begin"));
      session.ask(parse("select count(*) from bound_early"), bind("p", false), SYNC);
      session.ask(query("insert into bound_early values (1)"));
      assertThat(session.ask(execute("p", 0), SYNC)).containsExactly("D 0", "C", "Z");
    }
  }

  /// `open` stands for a portal that has returned its first row.
  @ParameterizedTest
  @CsvSource({
    "open|savepoint s|select 1/0|rollback to s, D 2",
    "open|savepoint s|selec|rollback to s, D 2",
    "open|savepoint s|select 1/0, E 25P02",
    "savepoint s|open|release s|savepoint t|select 1/0|rollback to t, D 2",
    "savepoint s|open|savepoint s|select 1/0|rollback to s, D 2",
    "savepoint s|open|select 1/0|rollback to s, E 34000",
    "savepoint s|savepoint t|open|release t|rollback to s, E 34000",
    "open|select 1/0|rollback; begin, E 34000",
    "open|commit and chain, E 34000",
    "open|commit; begin; savepoint s; select 1/0|rollback to s, E 34000"
  })
  void aPortalEndsWithItsOwnSavepointOrTransaction(String steps, String next) throws IOException {
    try (RawSession session = raw()) {
      session.ask(query("begin"));
      for (String step : steps.split("\\|", -1)) {
        if (step.equals("open")) {
          session.ask(
              parse("select generate_series(1, 3)"), bind("p", false), execute("p", 1), SYNC);
        } else {
          session.ask(query(step));
        }
      }
      assertThat(session.ask(execute("p", 1), SYNC)).startsWith(next);
    }
  }

  @Test
  void aPortalOfFetchMovesItsCursorOnceAndHeedsTheLimit() throws IOException {
    try (RawSession session = raw()) {
      session.ask(query("begin; declare c cursor for select generate_series(1, 9)"));
      assertThat(session.ask(parse("fetch 4 c"), bind("p", false), execute("p", 1), SYNC))
          .containsExactly("1", "2", "D 1", "s", "Z");
      assertThat(session.ask(query("fetch c"))).contains("D 5");
      assertThat(session.askTags(execute("p", 2), execute("p", 2), execute("p", 0), SYNC))
          .containsExactly("D 2", "D 3", "s", "D 4", "CFETCH 1\0", "CFETCH 0\0", "Z");
    }
  }

  @Test
  void aPortalOfExecuteRunsOnce() throws IOException {
    try (RawSession session = raw()) {
      session.ask(query("create table run_once (a int)"));
      session.ask(query("prepare r as insert into run_once values (1), (2), (3) returning a"));
      session.ask(query("prepare i as insert into run_once values (4)"));
      byte[] two = execute("", 2);
      assertThat(session.ask(parse("execute r"), bind("", false), two, two, SYNC))
          .containsExactly("1", "2", "D 1", "D 2", "s", "D 3", "C", "Z");
      assertThat(session.ask(parse("execute i"), bind("", false), two, two, SYNC))
          .containsExactly("1", "2", "C", "E 55000", "Z");
      assertThat(session.ask(query("select count(*) from run_once"))).contains("D 3");
    }
  }

  @Test
  void aParameterHasTheFieldsThatItsTypeHasNow() throws IOException {
    try (RawSession session = raw()) {
      short none = 0;
      session.ask(query("create type grown_row as (a int)"));
      session.ask(message('P', "s", "select to_json($1::grown_row)", none), SYNC);
      session.ask(query("alter type grown_row add attribute b int"));
      byte[] row = "(1,2)".getBytes(StandardCharsets.UTF_8);
      byte[] bound = message('B', "", "s", none, (short) 1, row.length, row, none);
      assertThat(session.ask(bound, execute("", 0), SYNC)).contains("D {\"a\":1,\"b\":2}");
    }
  }
}
