package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.ManagedChannel;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlColumn;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.proto.v1.SqlDescribe;
import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.proto.v1.SqlOpen;
import io.halcyon.proto.v1.SqlParameter;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What the Java client sends and receives as SQL: values, errors, descriptions, `COPY` and their
/// limits.
@Tag("slow")
@Timeout(120)
class SqlClientDataTest {
  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private final SqlClient sql = CLUSTER.sql();

  private static void failsWith(String sqlState, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            SqlException.class, e -> assertThat(e.sqlState()).as(e.text()).isEqualTo(sqlState));
  }

  @Test
  void valuesComeBackAsTheyWere() {
    sql.update(
        """
        CREATE TABLE kinds (id int PRIMARY KEY, b boolean, i2 smallint, i8 bigint, r real,
          d double precision, n numeric(20, 4), t text, by bytea, u uuid, da date, ti time,
          ts timestamp, tz timestamptz, j jsonb, a int[])
        """);
    UUID uuid = UUID.randomUUID();
    byte[] bytes = {0, 1, -1, 127};
    Instant moment = Instant.parse("2024-02-29T12:34:56.789012Z");
    long count =
        sql.update(
            "INSERT INTO kinds VALUES ($1,$2,$3,$4,$5,$6,$7,$8,$9,$10,$11,$12,$13,$14,$15,$16)",
            1,
            true,
            (short) -7,
            Long.MIN_VALUE,
            0.1f,
            Double.MAX_VALUE,
            new BigDecimal("12345.6789"),
            "häß'\"\\",
            bytes,
            uuid,
            LocalDate.of(1999, 12, 31),
            LocalTime.of(23, 59, 1),
            LocalDateTime.of(2024, 1, 2, 3, 4, 5, 6000),
            moment,
            "{\"k\": [1, null]}",
            Arrays.asList(1, null, 3));
    assertThat(count).isEqualTo(1);
    sql.update("INSERT INTO kinds (id) VALUES ($1)", 2);

    List<SqlRow> rows = sql.query("SELECT * FROM kinds ORDER BY id");
    SqlRow full = rows.getFirst();
    assertThat(full.getInt("id")).isEqualTo(1);
    assertThat(full.getBoolean("b")).isTrue();
    assertThat(full.getInt("i2")).isEqualTo(-7);
    assertThat(full.getLong("i8")).isEqualTo(Long.MIN_VALUE);
    assertThat(full.getString("r")).isEqualTo("0.1");
    assertThat(full.getDouble("d")).isEqualTo(Double.MAX_VALUE);
    assertThat(full.getBigDecimal("n")).isEqualByComparingTo("12345.6789");
    assertThat(full.getString("t")).isEqualTo("häß'\"\\");
    assertThat(full.getBytes(8)).isEqualTo(bytes);
    assertThat(full.getUuid("u")).isEqualTo(uuid);
    assertThat(full.getLocalDate("da")).isEqualTo(LocalDate.of(1999, 12, 31));
    assertThat(full.getLocalTime("ti")).isEqualTo(LocalTime.of(23, 59, 1));
    assertThat(full.getLocalDateTime("ts")).isEqualTo(LocalDateTime.of(2024, 1, 2, 3, 4, 5, 6000));
    assertThat(full.getInstant("tz")).isEqualTo(moment);
    assertThat(full.getString("j")).isEqualTo("{\"k\": [1, null]}");
    assertThat(full.getString("a")).isEqualTo("{1,NULL,3}");
    SqlRow empty = rows.get(1);
    for (int i = 1; i < empty.columns().size(); i++) {
      assertThat(empty.get(i)).as(empty.columns().get(i).name()).isNull();
    }
    assertThatThrownBy(() -> empty.getLong("i8")).hasMessageContaining("isNull()");
    assertThat(full.columns().get(13))
        .isEqualTo(new SqlColumn("tz", 1184, "timestamp with time zone", -1));
  }

  @Test
  void errorsAreNamedAndThePositionIsInTheText() {
    sql.update("CREATE TABLE uniques (id int PRIMARY KEY, CONSTRAINT positive CHECK (id > 0))");
    sql.update("INSERT INTO uniques VALUES (1)");
    SqlException twice =
        catchThrowableOfType(
            SqlException.class, () -> sql.update("INSERT INTO uniques VALUES ($1)", 1));
    assertThat(twice.sqlState()).isEqualTo("23505");
    assertThat(twice.detail()).hasValue("Key (id)=(1) already exists.");
    assertThat(twice.constraint()).hasValue("uniques_pkey");
    SqlException wrong =
        catchThrowableOfType(SqlException.class, () -> sql.query("SELECT 1 FROM nowhere"));
    assertThat(wrong.sqlState()).isEqualTo("42P01");
    assertThat(wrong.position()).isEqualTo(15);
    SqlException few =
        catchThrowableOfType(SqlException.class, () -> sql.query("SELECT $1::int + $2::int", 1));
    assertThat(few.sqlState()).isEqualTo("08P01");
    assertThat(few.text()).contains("has 2 parameters, but 1 were given");
  }

  @Test
  void rowsAreCopiedInAndOut() throws Exception {
    sql.update("CREATE TABLE copied (id int PRIMARY KEY, t text)");
    var data = new StringBuilder();
    for (int i = 0; i < 20_000; i++) {
      data.append(i).append(",\"text ").append(i).append("\"\n");
    }
    byte[] csv = data.toString().getBytes(StandardCharsets.UTF_8);
    try (SqlSession session = sql.open()) {
      String in = "COPY copied FROM STDIN (FORMAT csv)";
      assertThat(session.copyIn(in, new ByteArrayInputStream(csv))).isEqualTo(20_000);
      var out = new ByteArrayOutputStream();
      String query = "COPY (SELECT * FROM copied ORDER BY id) TO STDOUT (FORMAT csv)";
      assertThat(session.copyOut(query, out)).isEqualTo(20_000);
      assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("0,text 0\n1,text 1\n");
      assertThatThrownBy(() -> session.copyIn(in, new ByteArrayInputStream(csv)))
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("23505"));
      assertThatThrownBy(() -> session.copyIn(in, new Failing())).isInstanceOf(IOException.class);
      assertThatThrownBy(() -> session.query(in)).hasMessageContaining("copyIn");
      assertThat(session.query("SELECT count(*) FROM copied").getFirst().getLong(0))
          .isEqualTo(20_000);
    }
  }

  private static final class Failing extends InputStream {
    @Override
    public int read() throws IOException {
      throw new IOException("the disk is gone");
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
      throw new IOException("the disk is gone");
    }
  }

  @Test
  void statementsAreDescribed() {
    try (SqlSession session = sql.open()) {
      var info = session.describe("SELECT $1 + 1.5 AS sum, now() AS at WHERE $2");
      assertThat(info.parameterTypes()).containsExactly("numeric", "boolean");
      assertThat(info.columns()).extracting(SqlColumn::name).containsExactly("sum", "at");
      assertThat(info.returnsRows()).isTrue();
    }
  }

  @Test
  void aRowThatNoMessageHoldsIsRefused() {
    try (SqlSession session = sql.open()) {
      assertThatThrownBy(() -> session.query("SELECT repeat('x', 20000000)"))
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("54000"));
      assertThat(session.query("SELECT repeat('x', 5000000) AS x").getFirst().getString("x"))
          .hasSize(5_000_000);
    }
  }

  @Test
  void aTableIsCopiedOutAsItIsCopiedIn() throws IOException {
    sql.update(
        "CREATE TABLE twice (a int, b int GENERATED ALWAYS AS (a * 2) STORED); INSERT INTO twice VALUES (1)");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (SqlSession session = sql.open()) {
      session.copyOut("COPY twice TO STDOUT", out);
    }
    assertThat(out.toByteArray()).containsExactly('1', '\n');
  }

  @Test
  void aVolatileDefaultSeesEarlierRows() throws IOException {
    sql.update(
        """
        CREATE TABLE bills (id int PRIMARY KEY, n int);
        CREATE FUNCTION next_bill() RETURNS int LANGUAGE sql AS 'SELECT coalesce(max(n), 0) + 1 FROM bills';
        ALTER TABLE bills ALTER n SET DEFAULT next_bill()
        """);
    try (SqlSession session = sql.open()) {
      session.copyIn(
          "COPY bills (id) FROM STDIN", new ByteArrayInputStream(new byte[] {'1', '\n', '2'}));
    }
    assertThat(sql.query("SELECT DISTINCT n FROM bills")).hasSize(2);
    sql.update(
        "MERGE INTO bills USING generate_series(3, 4) g ON id = g WHEN NOT MATCHED THEN INSERT VALUES (g)");
    assertThat(sql.query("SELECT DISTINCT n FROM bills")).hasSize(4);
  }

  @Test
  void theClientRefusesTextThatSqlCannotHold() {
    for (String bad : List.of("a\0b", "a\uD800", "\uDC00b")) {
      failsWith("22021", () -> sql.query("SELECT '" + bad + "'"));
      failsWith("22021", () -> sql.query("SELECT $1::text", bad));
      failsWith("22021", () -> sql.query("SELECT $1::text[]", List.of(List.of(bad))));
      failsWith("22021", () -> sql.with(SqlOptions.DEFAULT.with("app.x", bad)).query("SELECT 1"));
    }
    byte[] zero = {0};
    assertThat(sql.query("SELECT $1", zero).getFirst().getBytes(0)).isEqualTo(zero);
  }

  @Test
  void theRouterRefusesNulFromAnyClient() throws Exception {
    SqlRequest open = SqlRequest.newBuilder().setOpen(SqlOpen.getDefaultInstance()).build();
    SqlExecute.Builder withParameter =
        SqlExecute.newBuilder()
            .setSql("SELECT $1::text[]")
            .addParameters(SqlParameter.newBuilder().setText("{a\0}"));
    assertThat(
            sqlStates(
                open,
                SqlRequest.newBuilder()
                    .setExecute(SqlExecute.newBuilder().setSql("CREATE TABLE \"a\0\" ()"))
                    .build(),
                SqlRequest.newBuilder()
                    .setDescribe(SqlDescribe.newBuilder().setSql("SELECT '\0'"))
                    .build(),
                SqlRequest.newBuilder().setExecute(withParameter).build()))
        .containsExactly("", "22021", "22021", "22021");
    assertThat(
            sqlStates(
                open.toBuilder().setOpen(SqlOpen.newBuilder().putSettings("a.b", "\0")).build()))
        .containsExactly("22021");
  }

  /// Sends requests without the client's checks, and returns the SQLSTATE that each ends with.
  private static List<String> sqlStates(SqlRequest... requests) throws Exception {
    List<String> states = new ArrayList<>();
    try (EventLoops loops = EventLoops.start(1)) {
      ManagedChannel channel = Channels.open(CLUSTER.router().process().grpcAddress(), loops);
      try {
        var call = SqlGrpc.newBlockingV2Stub(channel).session();
        for (SqlRequest request : requests) {
          call.write(request.toBuilder().setId(states.size() + 1).build());
          SqlResponse response = call.read();
          while (!response.hasEnd()) {
            response = call.read();
          }
          states.add(response.getEnd().getError().getCode());
        }
      } finally {
        channel.shutdownNow();
      }
    }
    return states;
  }

  @Test
  void theSizeLimitsCountBytesAndAgreeForBothDirections() {
    int limit = 16 << 20;
    try (SqlSession session = sql.open()) {
      String fits = "x".repeat(limit - 100);
      assertThat(fits.equals(session.query("SELECT $1", fits).getFirst().getString(0))).isTrue();
      assertThat(
              session.query(
                  "SELECT repeat('x', n) FROM unnest($1::int[]) n", List.of(200_000, limit - 25)))
          .hasSize(2);
      failsWith("54000", () -> session.query("SELECT repeat('€', $1)", limit / 3 + 1));
      failsWith("54000", () -> session.query("SELECT length($1)", "x".repeat(limit)));
      failsWith("22P02", () -> session.query("SELECT repeat('x', $1)::uuid", limit + 2_000));
      assertThat(session.query("SELECT 1")).hasSize(1);
    }
  }
}
