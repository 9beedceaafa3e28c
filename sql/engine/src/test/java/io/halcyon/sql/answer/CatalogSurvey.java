package io.halcyon.sql.answer;

import io.halcyon.core.runtime.Lists;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Creates `schema.sql` on a server and reads its catalogs with `probes.txt`, in a form that is
/// independent of assigned OIDs and of the superuser's name.
///
/// The result has a line `> name`, a line of headings and the sorted rows for each probe. Cells are
/// separated by tabs, and the first is the row's key.
final class CatalogSurvey {
  /// Rows of `name, columns, has rows` for all system relations.
  static final String RELATIONS = "relations";

  private static final String APP = "'app'::regnamespace";

  /// OIDs below 10,000 are the same in every PostgreSQL 15.
  private static final Pattern ASSIGNED_OID = Pattern.compile("\\d{5,}");

  /// Catalogs whose OIDs others refer to, with the columns of their names.
  private static final String NAMED =
      "class.rel type.typ proc.pro namespace.nsp constraint.con trigger.tg policy.pol roles.rol database.dat "
          + "opclass.opc opfamily.opf language.lan extension.ext "
          + "ts_config.cfg ts_dict.dict ts_template.tmpl collation.coll";

  private final Function<String, Answer> server;
  private final Map<String, String> names;
  private final List<String> lines = new ArrayList<>();

  private CatalogSurvey(Function<String, Answer> server, Map<String, String> names) {
    this.names = names;
    this.server = server;
  }

  /// Records PostgreSQL's catalogs. Takes the file to write and the port of a new PostgreSQL 15
  /// that trusts user postgres on loopback.
  public static void main(String[] arguments) throws IOException {
    record(arguments, CatalogSurvey::of);
  }

  /// Writes what a survey finds in PostgreSQL. The arguments are those of {@link #main}.
  static void record(String[] arguments, Function<Function<String, Answer>, List<String>> survey)
      throws IOException {
    int port = Integer.parseInt(arguments[1]);
    try (PostgresSession admin = new PostgresSession(port)) {
      var _ =
          admin.ask(
              "create database halcyon template template0 encoding 'UTF8' lc_collate 'C' lc_ctype 'C.UTF-8'");
      try (PostgresSession session = new PostgresSession(port, "halcyon")) {
        var _ = session.ask("reset all; set timezone = 'UTC'; set jit = off");
        for (String category : List.of("messages", "monetary", "numeric", "time")) {
          var _ = session.ask("set lc_" + category + " = 'C'");
        }
        Files.write(
            Path.of(arguments[0]),
            survey.apply(sql -> {
              try {
                return session.ask(sql);
              } catch (IOException gone) {
                throw new UncheckedIOException(gone);
              }
            }));
      } finally {
        var _ = admin.ask("drop database halcyon");
        var _ = admin.ask("drop role if exists app_clerk, app_staff, app_root");
      }
    }
  }

  static String resource(String name) {
    try (InputStream in = CatalogSurvey.class.getResourceAsStream("/system-catalog/" + name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  static List<String> of(Function<String, Answer> server) {
    return create(server).read(server);
  }

  /// Creates the schema.
  static CatalogSurvey create(Function<String, Answer> server) {
    CatalogSurvey survey = new CatalogSurvey(server, new HashMap<>());
    Stream.of(resource("schema.sql").split(";\n")).map(String::strip).forEach(survey::rows);
    survey.learnNames();
    return survey;
  }

  /// Runs all probes through a session of the server that has the schema.
  List<String> read(Function<String, Answer> session) {
    CatalogSurvey survey = new CatalogSurvey(session, names);
    survey.relations();
    resource("probes.txt")
        .replace("\n ", "")
        .lines()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .map(line -> line.split(" \\| ", 3))
        .forEach(parts -> survey.probe(parts[0], parts[1], parts[2]));
    return survey.lines;
  }

  private List<List<String>> rows(String sql) {
    Answer answer = server.apply(sql);
    if (answer.error() != null) {
      throw new AssertionError(sql + ": " + answer.error());
    }
    return answer.rows().stream().map(row -> row.stream().map(Answer::escaped).toList()).toList();
  }

  private void learnNames() {
    for (String each : NAMED.split(" ")) {
      String[] parts = each.split("\\.");
      rows("select oid, %sname from pg_%s".formatted(parts[1], parts[0]))
          .forEach(row -> names.putIfAbsent(row.get(0), row.get(1).replaceAll("_\\d{5,}", "")));
    }
  }

  private void relations() {
    lines.add("> " + RELATIONS);
    lines.add("key\tcolumns\thas_rows");
    for (List<String> row :
        rows(
            "select relname from pg_class where relkind in ('r', 'v') and oid < 16384 order by 1")) {
      Answer first = server.apply("select * from " + qualified(row.getFirst()) + " limit 1");
      String columns =
          first.error() == null ? String.join(",", first.columns()) : first.lines().getFirst();
      lines.add(
          row.getFirst()
              + "\t"
              + columns.replace("character varying(3)", "character varying")
              + "\t"
              + !first.rows().isEmpty());
    }
  }

  private static String qualified(String relation) {
    return relation.startsWith("pg_") ? relation : "information_schema." + relation;
  }

  private void probe(String name, String key, String rows) {
    String sql =
        rows.startsWith("select ") ? rows : "select * from " + qualified(name) + " where " + rows;
    Answer answer =
        server.apply(
            sql.replace("$relations", "(select oid from pg_class where relnamespace = $app)")
                .replace("$app", APP));
    lines.add("> " + name);
    if (answer.error() != null) {
      lines.addAll(List.of("key", answer.lines().getFirst()));
      return;
    }
    List<String> headings = Lists.map(answer.columns(), column -> column.split(" ")[0]);
    lines.add(key.equals("*") ? "key" : "key\t" + String.join("\t", headings));
    answer.rows().stream()
        .map(row ->
            IntStream.range(0, row.size())
                .mapToObj(i -> normalized(answer.columns().get(i), row.get(i)))
                .toList())
        .map(cells ->
            key.equals("*")
                ? String.join("/", cells)
                : Stream.of(key.split(" "))
                        .map(column -> cells.get(headings.indexOf(column)))
                        .collect(Collectors.joining("/"))
                    + "\t"
                    + String.join("\t", cells))
        .sorted()
        .forEach(lines::add);
  }

  /// @param column its name and type
  String normalized(String column, @Nullable String value) {
    if (value != null && column.matches("oid oid|.* (pg_node_tree|xid)|\\w+_time .*")) {
      // Only its presence can be compared. Node trees are probed through pg_get_expr.
      return "set";
    }
    String text = Answer.escaped(value).replaceAll("\\b(postgres|test)\\b", "superuser");
    return column.matches(".* (oid|oid\\[]|oidvector|name)")
        ? ASSIGNED_OID.matcher(text).replaceAll(oid -> names.getOrDefault(oid.group(), "?"))
        : text;
  }
}
