package io.halcyon.clients.storedsql;

import static io.halcyon.clients.storedsql.Catalog.INT;
import static java.util.stream.Collectors.joining;

import io.halcyon.clients.storedsql.Catalog.Column;
import io.halcyon.clients.storedsql.Catalog.Name;
import io.halcyon.clients.storedsql.Catalog.Relation;
import io.halcyon.clients.storedsql.Catalog.Routine;
import io.halcyon.clients.storedsql.Catalog.UserType;
import io.halcyon.clients.storedsql.Expressions.Place;
import io.halcyon.clients.storedsql.Queries.From;
import java.util.ArrayList;
import java.util.List;

/// Draws the DDL that must not change the meaning of stored SQL.
record Changes(Draws draw, Catalog catalog) {
  String change() {
    return switch (draw.below(30)) {
      case 0, 1 -> addColumn();
      case 2 ->
          "alter type %s add attribute %s int".formatted(name(relation("c")), draw.numberColumn());
      case 3, 4, 5, 6 -> addOtherNames(rowType());
      case 7, 8, 9 -> dropColumn(rowType());
      case 10, 11, 12, 13 -> renameColumn(relation(draw.of("r", "r", "c", "vm")));
      case 14, 15 -> alter(relation("rvm"), Draws.RELATIONS);
      case 16 ->
          draw.onceIn(2) ? alter(relation("c"), Draws.TYPES) : alter(draw.of(catalog.types()));
      case 17, 18 -> alter(draw.of(catalog.routines()));
      case 19, 20 ->
          definitions()
              .overload(
                  definitions()
                      .newName(
                          List.of(
                              draw.onceIn(5)
                                  ? "abs"
                                  : draw.of(catalog.routines()).name().local())));
      case 21 -> renameLabel(draw.of(catalog.enums()));
      case 22, 23 -> replaceView(relation("v"));
      case 24 -> schema();
      case 25 -> "set search_path = " + searchPath();
      case 26 -> drop() + draw.maybe(2, " cascade");
      case 27 -> privileges();
      case 28 -> draw.of(Definitions.FOUNDATION).apply(definitions());
      default -> draw.of(Definitions.STORED).apply(definitions());
    };
  }

  private String addColumn() {
    String column =
        draw.onceIn(6)
            ? draw.of(Draws.OTHER_COLUMNS) + " " + draw.name(draw.of(catalog.types()).name())
            : draw.numberColumn() + " int" + draw.maybe(2, " default " + draw.below(5));
    return "alter table %s add column %s".formatted(name(relation("r")), column);
  }

  /// Adds the names that only other relations have, so that some captures a reference.
  private String addOtherNames(Relation relation) {
    List<String> own = relation.columns().stream().map(Column::name).toList();
    List<String> names =
        draw.some(Draws.NUMBERS.stream().filter(n -> !own.contains(n)).toList(), 3);
    return names.stream()
        .map(n -> "add %s %s int".formatted(part(relation), n))
        .collect(joining(", ", "alter %s %s ".formatted(kind(relation), name(relation)), ""));
  }

  /// Returns a table or composite type, and often one that a function returns.
  private Relation rowType() {
    return draw.onceIn(4)
        ? relation("rc")
        : draw.of(
            catalog.routines().stream()
                .flatMap(f -> catalog.rowType(f.result()).stream())
                .toList());
  }

  private String dropColumn(Relation relation) {
    Column column = draw.of(relation.columns().stream().filter(c -> !c.key()).toList());
    return "alter %s %s drop %s %s%s"
        .formatted(
            kind(relation),
            name(relation),
            part(relation),
            column.name(),
            draw.maybe(3, " cascade"));
  }

  private String renameColumn(Relation relation) {
    Column column = draw.of(relation.columns());
    String name = column.type() == INT ? draw.numberColumn() : draw.of(Draws.OTHER_COLUMNS);
    return "alter %s %s rename %s %s to %s"
        .formatted(kind(relation), name(relation), part(relation), column.name(), name);
  }

  private String alter(Relation relation, List<String> names) {
    return "alter %s %s %s".formatted(kind(relation), name(relation), renameOrMove(names));
  }

  private String alter(UserType type) {
    return "alter %s %s %s"
        .formatted(kind(type), draw.name(type.name()), renameOrMove(Draws.TYPES));
  }

  private String alter(Routine routine) {
    List<String> names =
        routine.volatility() == 'v'
            ? List.of("put", "post")
            : routine.result() == INT ? Draws.FUNCTIONS : Draws.ROW_FUNCTIONS;
    return "alter function %s %s".formatted(signature(routine), renameOrMove(names));
  }

  private String renameOrMove(List<String> names) {
    return draw.onceIn(3)
        ? "set schema " + draw.of(catalog.schemas())
        : "rename to " + draw.of(names);
  }

  /// Renames a label, and sometimes gives its name to another.
  private String renameLabel(UserType type) {
    List<String> old = draw.some(type.labels(), 2);
    String rename = "alter type " + draw.name(type.name()) + " rename value '%s' to '%s'";
    String free = draw.of(Draws.LABELS.stream().filter(l -> !type.labels().contains(l)).toList());
    return rename.formatted(old.getFirst(), free)
        + draw.maybe(2, "; " + rename.formatted(old.getLast(), old.getFirst()));
  }

  /// Gives a view another query, and mostly another column. It reads nothing that could read it.
  private String replaceView(Relation view) {
    From from = new Queries(draw, catalog).relation(relation("r"), Scope.EMPTY);
    Expressions expressions = new Expressions(draw, catalog, Place.CHECK);
    List<Column> columns = new ArrayList<>(view.columns());
    if (!draw.onceIn(4)) {
      columns.add(new Column(draw.numberColumn(), INT));
    }
    String list =
        columns.stream()
            .map(c ->
                (c.type() == INT
                        ? expressions.number(from.scope(), draw.below(2))
                        : "null::" + definitions().typeName(c.type()))
                    + " as "
                    + c.name())
            .collect(joining(", "));
    return "create or replace view %s as select %s from %s".formatted(name(view), list, from.sql());
  }

  private String schema() {
    String name = draw.of(Draws.SCHEMAS);
    return draw.onceIn(3)
        ? "create schema %1$s; grant usage on schema %1$s to plain".formatted(name)
        : "alter schema %s rename to %s".formatted(otherSchema(), name);
  }

  private String drop() {
    return switch (draw.below(7)) {
      case 0 -> "drop schema " + otherSchema();
      case 1 -> {
        UserType type = draw.of(catalog.types());
        yield "drop " + kind(type) + " " + draw.name(type.name());
      }
      case 2, 3 -> "drop function " + signature(draw.of(catalog.routines()));
      default -> {
        Relation relation = relation("rvmc");
        yield "drop " + kind(relation) + " " + name(relation);
      }
    };
  }

  private String privileges() {
    Relation table = relation("r");
    return draw.onceIn(2)
        ? "revoke usage on schema %s from plain".formatted(otherSchema())
        : "revoke select on %1$s from plain; grant select (%2$s) on %1$s to plain"
            .formatted(name(table), Queries.names(draw.some(table.columns(), 3)));
  }

  /// A dump treats `public` as a schema that the target already has, so it stays.
  private String otherSchema() {
    return draw.of(catalog.schemas().stream().filter(schema -> !schema.equals("public")).toList());
  }

  private String signature(Routine routine) {
    Name name = routine.name();
    return draw.name(name) + "(" + routine.signature() + ")";
  }

  private Relation relation(String kinds) {
    return draw.of(catalog.relations(kinds));
  }

  private String name(Relation relation) {
    return draw.name(relation.name());
  }

  private static String kind(UserType type) {
    return type.base() == 0 ? "type" : "domain";
  }

  private static String kind(Relation relation) {
    return switch (relation.kind()) {
      case 'r' -> "table";
      case 'v' -> "view";
      case 'm' -> "materialized view";
      default -> "type";
    };
  }

  private static String part(Relation relation) {
    return relation.kind() == 'c' ? "attribute" : "column";
  }

  private Definitions definitions() {
    return new Definitions(draw, catalog);
  }

  /// With `pg_catalog` first, PostgreSQL would create objects there. It is first by default too.
  private String searchPath() {
    List<String> path =
        draw.some(Scope.concat(catalog.schemas(), List.of("pg_catalog")), 1 + draw.below(3));
    String text = String.join(", ", path.stream().dropWhile("pg_catalog"::equals).toList());
    return text.isEmpty() ? "''" : text;
  }
}
