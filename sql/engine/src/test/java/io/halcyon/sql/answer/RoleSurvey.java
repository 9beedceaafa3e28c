package io.halcyon.sql.answer;

import io.halcyon.core.runtime.Lists;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds what depends on a session's role or state. It reads every setting, every column that
/// {@link CatalogSurvey} probes and every inquiry function as a superuser, and again from each
/// {@link Viewpoint}. The server's own catalogs list the settings, relations and functions.
///
/// An *item* is a relation, a row, a cell, a setting or a call. A line of the result has an item,
/// its value for the superuser, and its value from each viewpoint, separated by tabs.
final class RoleSurvey {
  /// The value of an item that is as the superuser sees it.
  static final String SAME = "=";

  /// The value of a row that is not shown.
  static final String ABSENT = "absent";

  private static final String PRESENT = "present";
  private static final String ERROR = "! ";

  /// Who reads, and where.
  enum Viewpoint {
    PLAIN_ROLE("set session authorization app_clerk", ""),
    SET_ROLE("set role app_clerk", ""),
    DEFINER_IS_PLAIN("reset role", "as_clerk"),
    DEFINER_IS_SUPERUSER("set session authorization app_clerk", "as_superuser"),
    /// The superuser, with another path, other defaults for its transactions, and a temporary
    /// table. It comes last, since a temporary schema stays.
    OTHER_STATE(
        "create temp table scratch (); set search_path = public, app;"
            + " set default_transaction_read_only = on;"
            + " set default_transaction_isolation = 'read uncommitted'",
        "");

    private final String enter;
    private final String function;

    Viewpoint(String enter, String function) {
      this.enter = enter;
      this.function = function;
    }
  }

  private static final String LEAVE =
      "reset session authorization; reset role; set search_path = app, public;"
          + " reset default_transaction_read_only; reset default_transaction_isolation";

  /// Adds objects in a schema that the plain role may not use, and the two functions.
  private static final String SETUP =
      """
      create schema vault;
      create table vault.secret (id serial primary key);
      create type vault.code as enum ('a');
      create function vault.open() returns int language sql as 'select 1';
      create function public.as_superuser(query text) returns setof record
        language plpgsql security definer as 'begin return query execute query; end';
      create function public.as_clerk(query text) returns setof record
        language plpgsql security definer as 'begin return query execute query; end';
      alter function public.as_clerk owner to app_clerk;
      create role app_root superuser;
      alter function public.as_superuser owner to app_root\
      """;

  /// The stable functions about the system, and the volatile ones that change nothing.
  private static final String INQUIRIES =
      """
      select proname, oidvectortypes(proargtypes) from pg_proc
      where pronamespace = 'pg_catalog'::regnamespace and prokind = 'f' and pronargs <= 3
        and (provolatile = 's' and (pronargs = 0 or proname ~
            '^(pg_|has_|to_reg|current_|row_security_|format_type)|_description$')
          or proname ~ '^pg_.*_size$|^pg_(is_in_recovery|sequence_last_value)$')\
      """;

  /// The values that an argument takes, by its type.
  private static final Map<String, List<String>> ARGUMENTS =
      Map.of(
          "text",
          Stream.of(
                  "customer purchase ticket vault.secret vault.code pg_authid pg_class app vault"
                      .concat(" halcyon split(text,text) vault.open() mood sql pg_default")
                      .concat(" work_mem log_statement")
                      .split(" "))
              .map(name -> "'" + name + "'")
              .toList(),
          "name",
          List.of("'app_staff'", "'pg_monitor'", "'pg_default'"),
          "boolean",
          List.of("true"),
          "smallint",
          List.of("3"),
          "integer",
          List.of("0"));

  /// The objects that arguments of type `oid` and `regclass` identify. A plain role could not name
  /// all of them.
  private static final Map<String, String> OBJECTS =
      Map.ofEntries(
          Map.entry("customer", "'customer'::regclass"),
          Map.entry("purchase", "'purchase'::regclass"),
          Map.entry("regular", "'regular'::regclass"),
          Map.entry("ticket", "'ticket'::regclass"),
          Map.entry("secret", "'vault.secret'::regclass"),
          Map.entry("secret_pkey", "'vault.secret_pkey'::regclass"),
          Map.entry("secret_id_seq", "'vault.secret_id_seq'::regclass"),
          Map.entry("split", "'split'::regproc"),
          Map.entry("open", "'vault.open'::regproc"),
          Map.entry("code", "'vault.code'::regtype"),
          Map.entry("vault", "'vault'::regnamespace"),
          Map.entry("app_staff", "'app_staff'::regrole"),
          Map.entry("halcyon", "(select oid from pg_database where datname = 'halcyon')"),
          Map.entry("pg_default", "1663"));

  private static final List<String> PRIVILEGES =
      List.of("'select'", "'update'", "'usage'", "'execute'", "'create'", "'member'", "'set'");

  private final Function<String, Answer> server;
  private final CatalogSurvey catalogs;
  private final Map<String, List<String>> columnsOfQueries = new HashMap<>();
  // The queries for settings and calls that the superuser can run, by item.
  private final Map<String, String> queries = new TreeMap<>();

  private RoleSurvey(Function<String, Answer> server) {
    this.server = server;
    this.catalogs = CatalogSurvey.create(server);
  }

  /// Records the items that vary in PostgreSQL. Takes the arguments of {@link CatalogSurvey#main}.
  public static void main(String[] arguments) throws IOException {
    CatalogSurvey.record(
        arguments,
        server ->
            of(server).entrySet().stream()
                .filter(
                    item -> item.getValue().stream().skip(1).anyMatch(each -> !each.equals(SAME)))
                .map(item -> item.getKey() + "\t" + String.join("\t", item.getValue()))
                .toList());
  }

  /// Returns each item's value for the superuser, followed by those from the viewpoints.
  static Map<String, List<String>> of(Function<String, Answer> server) {
    return new RoleSurvey(server).compare();
  }

  private Map<String, List<String>> compare() {
    Stream.of(SETUP.split(";\n")).forEach(this::rows);
    listSettings();
    listCalls();
    Map<String, String> before = read("");
    List<Map<String, String>> others = new ArrayList<>();
    Map<String, String> after = before;
    for (Viewpoint viewpoint : Viewpoint.values()) {
      if (viewpoint == Viewpoint.OTHER_STATE) {
        after = read("");
      }
      var _ = rows(viewpoint.enter);
      others.add(read(viewpoint.function));
      var _ = rows(LEAVE);
    }
    Collection<String> items = new TreeSet<>(before.keySet());
    others.forEach(other -> items.addAll(other.keySet()));
    Map<String, List<String>> all = new TreeMap<>();
    for (String item : items) {
      String usual = before.getOrDefault(item, ABSENT);
      // Of a clock or a counter, only the presence of a value can be compared.
      boolean moves = !usual.equals(after.getOrDefault(item, ABSENT));
      List<String> values = new ArrayList<>(List.of(moves ? PRESENT : usual));
      for (Map<String, String> other : others) {
        String value = other.getOrDefault(item, isWithinMissing(item, other) ? usual : ABSENT);
        boolean given = !value.startsWith(ERROR) && !value.equals(Answer.escaped(null));
        boolean inNewRow = isWithinMissing(item, before);
        values.add(value.equals(usual) || (moves && given) || inNewRow ? SAME : value);
      }
      all.put(item, values);
    }
    return all;
  }

  /// A relation that fails or a row that is missing counts once, and not for each of its parts.
  private static boolean isWithinMissing(String item, Map<String, String> items) {
    int end = item.lastIndexOf(" | ");
    return end >= 0 && !PRESENT.equals(items.get(item.substring(0, end)));
  }

  private List<List<String>> rows(String sql) {
    Answer answer = server.apply(sql);
    if (answer.error() != null) {
      throw new AssertionError(sql + ": " + answer.error());
    }
    return Lists.map(answer.rows(), row -> row.stream().map(Answer::escaped).toList());
  }

  private void listSettings() {
    // PostgreSQL does not list the last three.
    for (List<String> row :
        rows(
            "select name from pg_settings"
                + " union values ('is_superuser'), ('role'), ('session_authorization')")) {
      queries.put(
          "setting " + row.getFirst(), "select current_setting('%s')".formatted(row.getFirst()));
    }
    for (String keyword : List.of("current_user", "session_user", "current_role", "user")) {
      queries.put("call " + keyword, "select " + keyword);
    }
  }

  private void listCalls() {
    Map<String, String> oids = new TreeMap<>();
    OBJECTS.forEach((name, object) ->
        oids.put("$" + name, rows("select %s::oid".formatted(object)).getFirst().getFirst()));
    for (List<String> function : rows(INQUIRIES)) {
      String name = function.getFirst();
      List<String> types =
          function.getLast().isEmpty() ? List.of() : List.of(function.getLast().split(", "));
      for (List<String> arguments : argumentLists(name, types, List.copyOf(oids.keySet()))) {
        String sql =
            IntStream.range(0, types.size())
                .mapToObj(i ->
                    oids.getOrDefault(arguments.get(i), arguments.get(i)) + "::" + types.get(i))
                .collect(
                    Collectors.joining(
                        ", ", "select min(f::text) from pg_catalog.\"" + name + "\"(", ") f"));
        if (server.apply(sql).error() == null) {
          queries.put("call %s(%s)".formatted(name, String.join(", ", arguments)), sql);
        }
      }
    }
  }

  /// Returns the arguments with which a function is tried; none if it takes another type.
  private static List<List<String>> argumentLists(
      String function, List<String> types, List<String> objects) {
    boolean asksPrivilege = function.matches("(pg_)?has_.*");
    boolean ofColumn = function.equals("has_column_privilege");
    if (asksPrivilege && types.size() == 3 && (!ofColumn || types.getFirst().equals("name"))) {
      // The forms that name a role do not ask about the session.
      return List.of();
    }
    List<List<String>> lists = List.of(List.of());
    for (int i = 0; i < types.size(); i++) {
      String type = types.get(i);
      List<String> values;
      if (asksPrivilege && i == types.size() - 1) {
        values = PRIVILEGES;
      } else if (type.equals("oid") || type.equals("regclass")) {
        values = i == 0 ? objects : List.of("$purchase");
      } else if (i > 0 && type.equals("text")) {
        values = List.of("'id'", "'main'");
      } else {
        values = ARGUMENTS.getOrDefault(type, List.of());
      }
      lists =
          lists.stream()
              .flatMap(first ->
                  values.stream()
                      .map(last -> Stream.concat(first.stream(), Stream.of(last)).toList()))
              .toList();
    }
    return lists;
  }

  /// Reads all items.
  ///
  /// @param function runs the queries; empty if the session does
  private Map<String, String> read(String function) {
    Map<String, String> items = new HashMap<>();
    for (String section :
        String.join("\n", catalogs.read(sql -> ask(function, sql))).substring(2).split("\n> ")) {
      addProbe(section.lines().toList(), items);
    }
    queries.forEach((item, sql) -> {
      Answer answer = ask(function, sql);
      items.put(
          item,
          answer.error() == null
              ? catalogs.normalized("value name", answer.rows().getFirst().getFirst())
              : ERROR + answer.error().sqlState());
    });
    return items;
  }

  private static void addProbe(List<String> lines, Map<String, String> items) {
    String probe = lines.getFirst();
    if (lines.size() == 3 && lines.getLast().startsWith(ERROR)) {
      items.put(probe, withoutMessage(lines.getLast()));
      return;
    }
    items.put(probe, PRESENT);
    String[] headings = lines.get(1).split("\t");
    for (String line : lines.subList(2, lines.size())) {
      String[] cells = line.split("\t", -1);
      String row = probe + " | " + cells[0];
      items.put(row, PRESENT);
      for (int i = 1; i < cells.length; i++) {
        items.put(row + " | " + headings[i], withoutMessage(cells[i]));
      }
    }
  }

  private static String withoutMessage(String value) {
    return value.replaceFirst("^(! \\w{5}) .*", "$1");
  }

  /// Runs a query with its columns as text, which a function can return whatever their types are.
  private Answer ask(String function, String sql) {
    List<String> columns = columnsOfQueries.get(sql);
    if (columns == null) {
      Answer described = server.apply(sql);
      if (described.error() != null) {
        return described;
      }
      columns = described.columns();
      columnsOfQueries.put(sql, columns);
    }
    String asText =
        "select %s from (%s) q (%s)".formatted(list(columns, "::text"), sql, list(columns, ""));
    Answer answer =
        server.apply(
            function.isEmpty()
                ? asText
                : "select * from public.%s($query$%s$query$) q (%s)"
                    .formatted(function, asText, list(columns, " text")));
    return answer.error() == null ? new Answer(columns, answer.rows(), null) : answer;
  }

  private static String list(List<String> columns, String suffix) {
    return IntStream.range(0, columns.size())
        .mapToObj(i -> "c" + i + suffix)
        .collect(Collectors.joining(", "));
  }
}
