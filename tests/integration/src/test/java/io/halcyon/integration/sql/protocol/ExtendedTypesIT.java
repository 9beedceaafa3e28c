package io.halcyon.integration.sql.protocol;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.SharedCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/// A table with composite types, user-defined ranges, the less common scalar types and those of
/// extensions, on each path by which rows enter or leave a cluster.
class ExtendedTypesIT {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.ofNodes(1).spreadTables();

  /// A column and its value in PostgreSQL's text and binary formats.
  private record Sample(String column, String text, String binary) {}

  private static final List<Sample> SAMPLES =
      List.of(
          new Sample("b", "101100111", "00000009b380"),
          new Sample(
              "s",
              "(1,,{a})",
              "0000000300000017000000040000000100000019ffffffff000003f100000019"
                  + "00000001000000000000001900000001000000010000000161"),
          new Sample("r", "[0.5,2)", "02000000083fe0000000000000000000084000000000000000"),
          new Sample(
              "rs",
              "{[0.5,2)}",
              "000000010000001902000000083fe0000000000000000000084000000000000000"),
          new Sample("p", "(1.5,-2)", "3ff8000000000000c000000000000000"),
          new Sample("m", "-$1,234.50", "fffffffffffe1dc6"),
          new Sample("a", "08:00:2b:01:02:03", "08002b010203"),
          new Sample("w", "08:00:2b:01:02:03:04:05", "08002b0102030405"),
          new Sample("x", "<a>é</a>", "3c613ec3a93c2f613e"),
          new Sample("path", "top.a_1", "01746f702e615f31"),
          new Sample("pattern", "top.*{1}", "01746f702e2a7b317d"),
          new Sample("words", "a & !b", "01612026202162"),
          new Sample(
              "c",
              "(1, 2),(3, 4)",
              "000000023ff0000000000000400000000000000040080000000000004010000000000000"),
          new Sample(
              "e", "(0, 0, 6378168)", "8000000300000000000000000000000000000000415854ae00000000"));

  private static final String COLUMNS = String.join(", ", Lists.map(SAMPLES, Sample::column));

  private static final String TYPES =
      """
      create extension ltree; create extension intarray; create extension earthdistance cascade;
      create type spot as (gone int, x int, note text, tags text[]);
      alter type spot drop attribute gone;
      create type span as range (subtype = float8)\
      """;

  private static final String TABLE =
      """
      create table %1$s (
        id int, b varbit, s spot, r span, rs span_multirange, p point, m money, a macaddr, w macaddr8,
        x xml, path ltree, pattern lquery, words ltxtquery, c cube, e earth,
        spots spot[], paths ltree[], tags int[], primary key (id, b, s));
      create index %1$s_path on %1$s using gist (path);
      create index %1$s_c on %1$s using gist (c);
      create index %1$s_r on %1$s using gist (r, m);
      create index %1$s_tags on %1$s using gin (tags gin__int_ops, a)\
      """;

  private static Connection sql;

  @BeforeAll
  static void createTypes() throws SQLException {
    sql = CLUSTER.connect("user=halcyon");
    run(sql, TYPES);
  }

  @AfterAll
  static void disconnect() throws SQLException {
    sql.close();
  }

  /// Creates a table with rows 1 to 60, and a row of NULLs.
  private static void fill(String table) throws SQLException {
    run(
        sql,
        TABLE.formatted(table),
        """
        insert into %1$s select i, i::bit(9), row(i, 'a "b", \\c', '{x,NULL}')::spot, span(i, i + 0.5),
          span_multirange(span(null, i)), point(i, -0.1), i, ('0800.2b01.02' || 10 + i)::macaddr,
          '08002b010203', ('<n>' || i || '</n>')::xml, text2ltree('top.n' || i %% 6 || '.n' || i), '*.n1.*',
          'n1 | n2', cube(array[i, i]), '(6378168, 0, 0)', array[row(i, '', null)::spot, null],
          '{a.b,""}', array[i %% 7, i]
        from generate_series(1, 60) i;
        insert into %1$s (id, b, s) values (0, '', '(,,)')\
        """
            .formatted(table));
  }

  private static List<String> contents(Connection connection, String table) {
    try {
      return rows(connection, "select t::text from " + table + " t order by id");
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void parametersAndResultsHavePostgresqlsFormats() throws IOException, SQLException {
    run(sql, TABLE.formatted("bound"));
    String values =
        String.join(", ", IntStream.rangeClosed(1, SAMPLES.size()).mapToObj(n -> "$" + n).toList());
    String insert =
        "insert into bound (id, %1$s) values (%%d, %2$s) returning %1$s".formatted(COLUMNS, values);
    byte[][] binary =
        SAMPLES.stream().map(each -> HexFormat.of().parseHex(each.binary())).toArray(byte[][]::new);
    String[] texts = SAMPLES.stream().map(Sample::text).toArray(String[]::new);
    byte[] execute = RawSession.execute("", 0);

    try (var raw =
        new RawSession(CLUSTER.routerPostgresAddress(), "database", CLUSTER.database())) {
      assertThat(
              raw.ask(
                  RawSession.parse(insert.formatted(1)),
                  RawSession.bind("", true, binary),
                  execute,
                  RawSession.parse(insert.formatted(2)),
                  RawSession.bindNamed("", texts),
                  execute,
                  RawSession.SYNC))
          .noneMatch(answer -> answer.startsWith("E"))
          .contains("D " + String.join(" ", Lists.map(SAMPLES, Sample::binary)));
    }

    assertThat(rows(sql, "select " + COLUMNS + " from bound"))
        .isEqualTo(Collections.nCopies(2, String.join("|", texts)));
  }

  @Test
  void copyKeepsTheRowsInEachFormat() throws IOException, SQLException {
    fill("copied");
    List<String> expected = contents(sql, "copied");
    CopyManager copy = sql.unwrap(PGConnection.class).getCopyAPI();

    for (String format : List.of("text", "csv", "binary")) {
      var data = new ByteArrayOutputStream();
      copy.copyOut("copy copied to stdout (format " + format + ")", data);
      run(sql, "delete from copied");
      copy.copyIn(
          "copy copied from stdin (format " + format + ")",
          new ByteArrayInputStream(data.toByteArray()));
      assertThat(contents(sql, "copied")).as(format).hasSize(61).isEqualTo(expected);
    }
  }

  @Test
  void shardsFilterAndAggregate() throws SQLException {
    run(
        sql,
        """
        create table scanned as
        select i::money m, '08002b010203'::macaddr8 w, point(i, 0) p, text2ltree('top.n' || i % 6) path
        from generate_series(1, 2000) i\
        """);
    String totals =
        """
        select count(*), sum(m), max(m) from scanned
        where m > '50' and w = '08002b010203' and p <-> point(0, 0) < 1500 and path ~ '*.n1'\
        """;

    assertThat(rows(sql, totals)).containsExactly("241|$186,775.00|$1,495.00");
    String scan = rows(sql, "explain (analyze, costs off) " + totals).get(1);
    assertThat(Integer.parseInt(scan.replaceAll(".*Seq Scan.* rows=(\\d+) .*", "$1")))
        .as("rows that reach the router")
        .isLessThan(241);
  }

  @Test
  void aRestoredDatabaseOrTableHasItsRowsTypesAndIndexes(@TempDir Path directory)
      throws SQLException {
    fill("saved");
    List<String> expected = contents(sql, "saved");
    String from = "--from=" + directory;
    String other = CLUSTER.database() + "_restored";

    halcyon("backup", "create", "--to=" + directory);
    run(sql, "drop table saved");
    halcyon("restore", from, "--table=" + CLUSTER.database() + ".public.saved");
    halcyon("restore", from, "--database=" + CLUSTER.database(), "--as=" + other);

    try (Connection restored = connect(other)) {
      for (Connection each : List.of(sql, restored)) {
        assertThat(contents(each, "saved")).isEqualTo(expected);
        assertThat(
                rows(
                    each,
                    "select id from saved where path <@ 'top.n1' and c <@ '(5,5),(9,9)' and tags @@ '0 & 7' and r @> 7.25::float8"))
            .containsExactly("7");
        run(
            each,
            "select bt_index_check(indexrelid) from pg_index where indrelid = 'saved'::regclass");
      }
    } finally {
      run(sql, "drop database " + other + " with (force)");
    }
  }

  @Test
  void aFeedHasTheRowsAsJson() throws SQLException {
    fill("fed");
    String table = CLUSTER.database() + ".public.fed";
    String query = "select '\"after\":' || row_to_json(fed) from fed where id = 7";

    List<String> scan = halcyon("feed", table, "--initial-scan", "--until=now", "-o", "json");
    String read = rows(sql, query).getFirst();
    run(sql, "update fed set s.note = 'new', m = 1 where id = 7");
    String position = scan.getLast().replaceAll(".*\"position\":\"([^\"]*)\".*", "$1");
    List<String> changes =
        halcyon("feed", table, "--from=" + position, "--until=now", "-o", "json");

    assertThat(scan).anyMatch(line -> line.contains(read));
    String written = rows(sql, query).getFirst();
    String oldKey = "\"key\":{\"id\":7,\"b\":\"000000111\",\"s\":{\"x\":7,\"note\":\"a \\\"b\\\"";
    assertThat(changes)
        .anyMatch(line -> line.contains(written))
        .anyMatch(line -> line.startsWith("{\"op\":\"delete\"") && line.contains(oldKey));
  }

  @Test
  void aSubscriptionCopiesAndFollowsAPublication() throws SQLException {
    fill("published");
    String other = CLUSTER.database() + "_subscriber";
    String unkeyed = "create table unkeyed (s spot, p point, x xml, c cube, pattern lquery)";
    run(
        sql,
        unkeyed,
        "alter table unkeyed replica identity full",
        "insert into unkeyed select s, p, x, c, pattern from published where id < 3",
        "create publication extended for table published, unkeyed",
        "create database " + other);

    try (Connection subscriber = connect(other)) {
      run(
          subscriber,
          TYPES,
          TABLE.formatted("published"),
          unkeyed,
          "create subscription extended connection 'postgresql://halcyon@%s/%s' publication extended"
              .formatted(CLUSTER.routerPostgresAddress(), CLUSTER.database()));
      try {
        awaitSameRows(subscriber);
        run(
            sql,
            "update unkeyed set p[0] = 9 where (s).x = 1; delete from unkeyed where (s).x = 2",
            "delete from published where id in (0, 1)",
            "update published set s.x = 0, path = path || 'moved' where id = 2",
            "update published set m = 0, spots[2].x = 1 where id = 3",
            "insert into published (id, b, s, r, x) values (61, '1', '(,,)', 'empty', '')");
        awaitSameRows(subscriber);
        String others = "select u::text from unkeyed u";
        assertThat(rows(subscriber, others)).containsExactlyInAnyOrderElementsOf(rows(sql, others));
      } finally {
        run(subscriber, "drop subscription extended");
      }
    } finally {
      run(sql, "drop database " + other + " with (force)", "drop publication extended");
    }
  }

  private static void awaitSameRows(Connection subscriber) {
    List<String> expected = contents(sql, "published");
    Eventually.holds(
        "the subscriber has the rows", () -> contents(subscriber, "published").equals(expected));
  }

  private static Connection connect(String database) throws SQLException {
    return Jdbc.connectToDatabase(CLUSTER.routerPostgresAddress(), database, "user=halcyon");
  }

  /// Runs the command, which must succeed, and returns its lines.
  private static List<String> halcyon(String... words) {
    List<String> line = new ArrayList<>(List.of(words));
    line.add("--router=" + CLUSTER.routerAddress());
    var out = new ByteArrayOutputStream();
    int code;
    try (Terminal terminal = Terminal.of(new ByteArrayInputStream(new byte[0]), out, out, false)) {
      code = Run.execute(terminal, line.toArray(String[]::new));
    }
    assertThat(code).as(out.toString(UTF_8)).isZero();
    return out.toString(UTF_8).lines().toList();
  }
}
