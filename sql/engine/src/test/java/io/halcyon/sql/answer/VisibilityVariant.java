package io.halcyon.sql.answer;

import io.halcyon.sql.answer.VisibilityCell.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A way to run a cell of the visibility matrix.
public enum VisibilityVariant {
  /// Ordinary tables with committed rows. Statements commit by themselves.
  PLAIN,
  TEMPORARY,
  PARTITIONED,
  /// With an index on the column that is read and written.
  INDEXED,
  /// In a block at READ COMMITTED.
  READ_COMMITTED,
  /// In the block that has inserted the tables' rows.
  OWN_ROWS,
  /// Likewise, and after the same statements have run and been rolled back to a savepoint.
  SAVEPOINT,
  /// Each query and DML statement is in an exception block of a PL/pgSQL function.
  EXCEPTION_BLOCK,
  /// `OWN_ROWS`, with rows so wide that a router with small write buffers spills each.
  SPILLED,
  /// `SAVEPOINT`, with such rows.
  SPILLED_SAVEPOINT;

  /// The least size of a row that is to be spilled.
  public static final int WIDE_ROW_BYTES = 5000;

  private static final Pattern NESTABLE =
      Pattern.compile("(select|values|insert|update|delete|merge|with) .*");

  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Temporary tables have no row-level security.
  boolean covers(VisibilityCell cell) {
    return this != TEMPORARY || !cell.position().startsWith("policy-");
  }

  /// Runs a cell. Returns the sorted rows of each query, and then either the first SQLSTATE or the
  /// tables' values and the setting. An error's message follows ` -- `.
  String answer(VisibilityCell cell, VisibilityDatabase database) {
    return database.run(
        cell,
        schema(cell),
        session ->
            VisibilityDatabase.setUp(session, setUp(cell)).orElseGet(() -> run(cell, session)));
  }

  private String run(VisibilityCell cell, Function<String, Answer> session) {
    if (this == SAVEPOINT || this == SPILLED_SAVEPOINT) {
      rehearse(cell, session);
    }
    List<String> parts = new ArrayList<>();
    for (Step step : steps(cell)) {
      Answer answer = session.apply(step.sql());
      if (answer.error() != null) {
        parts.add(text(answer.error()));
        return String.join("; ", parts);
      }
      if (step.returnsRows()) {
        parts.add(text(answer));
      }
    }
    return String.join("; ", parts);
  }

  private List<String> schema(VisibilityCell cell) {
    List<String> schema = new ArrayList<>();
    cell.schema().forEach(sql -> schema.addAll(definition(sql)));
    return schema;
  }

  private List<String> setUp(VisibilityCell cell) {
    List<String> setUp = new ArrayList<>(List.of("set matrix.n = 30"));
    for (int i = 0; i < cell.steps().size(); i++) {
      if (nests(cell.steps().get(i))) {
        setUp.add(nested(cell.steps().get(i), i));
      }
    }
    if (ownsRows()) {
      setUp.add("begin");
    }
    // The position's triggers are not for these rows.
    setUp.add("set session_replication_role = replica");
    setUp.addAll(cell.rows());
    setUp.add("reset session_replication_role");
    if (this == READ_COMMITTED) {
      setUp.add("begin isolation level read committed");
    }
    return setUp;
  }

  private boolean ownsRows() {
    return this == OWN_ROWS || this == SAVEPOINT || this == SPILLED || this == SPILLED_SAVEPOINT;
  }

  private List<String> definition(String sql) {
    if (!sql.startsWith("create table ")) {
      return List.of(sql);
    }
    String table = sql.split(" ", -1)[2];
    String partition = "create table " + table + "_%d partition of " + table + " %s";
    return switch (this) {
      case TEMPORARY -> List.of(sql.replace("create table", "create temporary table"));
      // No position moves a row to another partition, which would fire other triggers.
      case PARTITIONED ->
          List.of(
              sql + " partition by list (id)",
              partition.formatted(1, "for values in (2, 12)"),
              partition.formatted(2, "default"));
      case SPILLED, SPILLED_SAVEPOINT ->
          List.of(
              sql.replaceFirst("\\)$", ", pad text default repeat('x', " + WIDE_ROW_BYTES + "))"));
      case INDEXED -> List.of(sql, "create index on " + table + " (v)");
      case PLAIN, READ_COMMITTED, OWN_ROWS, SAVEPOINT, EXCEPTION_BLOCK -> List.of(sql);
    };
  }

  private boolean nests(Step step) {
    return this == EXCEPTION_BLOCK && NESTABLE.matcher(step.sql()).matches();
  }

  private static String nested(Step step, int index) {
    String body =
        step.returnsRows()
            ? "for r in " + step.sql() + " loop return next btrim(r::text, '()'); end loop"
            : step.sql();
    return """
    create or replace function step_%d() returns setof text language plpgsql as $step$ \
    declare r record; begin %s; exception when division_by_zero then null; end $step$\
    """
        .formatted(index, body);
  }

  private static void rehearse(VisibilityCell cell, Function<String, Answer> session) {
    Stream.of(
            Stream.of("savepoint rehearsal"),
            cell.steps().stream().map(Step::sql).takeWhile(sql -> !sql.equals("commit")),
            Stream.of("rollback to rehearsal"))
        .flatMap(statements -> statements)
        .forEachOrdered(sql -> {
          // The second run shows any error, and anything that the first has left.
          var _ = session.apply(sql);
        });
  }

  private List<Step> steps(VisibilityCell cell) {
    List<Step> steps = new ArrayList<>();
    for (Step step : cell.steps()) {
      steps.add(
          nests(step) ? new Step("select step_" + steps.size() + "()", step.returnsRows()) : step);
    }
    if (this == READ_COMMITTED || ownsRows()) {
      steps.add(new Step("commit", false));
    }
    steps.add(new Step("reset role", false));
    String values =
        cell.tables().stream()
            .map(table -> "select '%s', v from %s union all ".formatted(table, table))
            .collect(Collectors.joining());
    steps.add(
        new Step(
            """
            select name || '=' || string_agg(coalesce(v::text, 'null'), ',' order by v) \
            from (%s select 'n', current_setting('matrix.n')::int) q (name, v) group by name\
            """
                .formatted(values),
            true));
    return steps;
  }

  private static String text(Answer.Failure error) {
    return "!" + error.sqlState() + " -- " + error.message();
  }

  private static String text(Answer answer) {
    return answer.rows().stream()
        .map(row ->
            row.stream()
                .map(value -> Objects.requireNonNullElse(value, ""))
                .collect(Collectors.joining(",")))
        .map(row -> row.isEmpty() ? "null" : row)
        .sorted()
        .collect(Collectors.joining(" ", "[", "]"));
  }
}
