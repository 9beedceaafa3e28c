package io.halcyon.clients.storedsql;

import static io.halcyon.clients.storedsql.Catalog.INT;
import static java.util.stream.Collectors.joining;

import io.halcyon.clients.storedsql.Catalog.Column;
import io.halcyon.clients.storedsql.Catalog.Relation;
import io.halcyon.clients.storedsql.Catalog.Routine;
import io.halcyon.clients.storedsql.Expressions.Place;
import io.halcyon.clients.storedsql.Expressions.Typed;
import io.halcyon.clients.storedsql.Scope.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Draws queries whose rows do not depend on the plan.
record Queries(Draws draw, Catalog catalog) {
  record Query(String sql, List<Column> columns) {}

  /// The text of a `FROM` clause, and the names that it provides.
  record From(String sql, Scope scope) {}

  Query query(Scope outer, int depth) {
    return draw.fitting(() ->
        switch (draw.below(depth <= 0 ? 7 : 10)) {
          case 0 -> grouped(from(outer, depth), outer);
          case 1 -> groupedByKey(outer);
          case 7 -> setOperation(outer, depth - 1);
          case 8 -> with(outer, depth - 1);
          default -> select(from(outer, depth), outer, depth);
        });
  }

  /// Returns a query of one relation, which makes an updatable view if the relation is updatable.
  Query simple() {
    From from = relation(draw.of(catalog.relations(draw.onceIn(4) ? "v" : "r")), Scope.EMPTY);
    List<Column> columns = draw.some(from.scope.columns(), 2 + draw.below(3));
    String where = draw.onceIn(2) ? " where " + expressions().condition(from.scope, 1) : "";
    return draw.onceIn(3)
        ? new Query("select * from " + from.sql + where, from.scope.columns())
        : new Query("select " + names(columns) + " from " + from.sql + where, columns);
  }

  /// Returns a query with some columns of integers.
  Query numbers(Scope outer, int count, int depth) {
    From from = from(outer, depth);
    Scope scope = from.scope.within(outer);
    List<Column> columns =
        draw.some(Draws.NUMBERS, count).stream().map(name -> new Column(name, INT)).toList();
    String list =
        columns.stream()
            .map(c -> expressions().number(scope, draw.below(2)) + " as " + c.name())
            .collect(joining(", "));
    return new Query("select " + list + " from " + from.sql + where(scope, depth), columns);
  }

  String scalar(Scope outer, int depth) {
    From from = from(outer, depth);
    String aggregate =
        draw.of("max(%s)", "sum(%s)::int", "count(%s)::int")
            .formatted(expressions().numberColumn(from.scope));
    return "(select %s from %s where %s)".formatted(aggregate, from.sql, correlation(from, outer));
  }

  String predicate(Scope outer, int depth) {
    From from = draw.onceIn(2) ? function(outer, Scope.EMPTY) : from(outer, depth);
    String rest = " from %s where %s)".formatted(from.sql, correlation(from, outer));
    return draw.onceIn(3)
        ? expressions().number(outer, 0)
            + " in (select "
            + expressions().numberColumn(from.scope)
            + rest
        : draw.maybe(4, "not ") + "exists (select" + draw.of("", " 1", " *") + rest;
  }

  /// Compares a column with one of the enclosing query, without a qualifier if it needs none.
  private String correlation(From from, Scope outer) {
    Scope scope = from.scope.within(outer);
    List<Column> outside =
        outer.unqualified().stream()
            .filter(c -> c.type() == INT && scope.count(c.name()) == 0)
            .toList();
    return outside.isEmpty() || draw.onceIn(4)
        ? expressions().condition(scope, 0)
        : expressions().numberColumn(from.scope)
            + draw.of(" = ", " = ", " > ")
            + draw.of(outside).name();
  }

  private Query select(From from, Scope outer, int depth) {
    Scope scope = from.scope.within(outer);
    List<String> list = new ArrayList<>();
    List<Column> columns = new ArrayList<>();
    if (draw.onceIn(3) && from.scope.unqualified().size() == from.scope.columns().size()) {
      list.add("*");
      columns.addAll(from.scope.columns());
    } else if (draw.onceIn(5)) {
      Item item = draw.of(from.scope.items());
      list.add((item.rowType() > 0 && draw.onceIn(3) ? "(%s).*" : "%s.*").formatted(item.alias()));
      columns.addAll(item.columns());
    }
    for (int more = draw.below(2) + (list.isEmpty() ? 1 : 0); more > 0; more--) {
      Typed value = expressions().any(scope, Math.min(depth, 1));
      List<String> taken = columns.stream().map(Column::name).toList();
      boolean bare = scope.count(value.sql()) > 0 && !taken.contains(value.sql());
      List<String> free =
          (value.type() == INT ? Draws.NUMBERS : Draws.OTHER_COLUMNS)
              .stream().filter(name -> !taken.contains(name)).toList();
      String name = bare ? value.sql() : draw.of(free);
      list.add(bare ? name : value.sql() + " as " + name);
      columns.add(new Column(name, value.type()));
    }
    String sql =
        "select %s%s from %s%s"
            .formatted(
                draw.maybe(8, "distinct "), String.join(", ", list), from.sql, where(scope, depth));
    return new Query(
        sql
            + (draw.onceIn(4)
                ? firstRows(Scope.concat(columns, from.scope.columns()), columns.size())
                : ""),
        columns);
  }

  /// Orders by a name, and then by all output columns, so that no tie decides the result.
  private String firstRows(List<Column> names, int width) {
    String positions = IntStream.rangeClosed(1, width).mapToObj(i -> ", " + i).collect(joining());
    return " order by " + draw.of(names).name() + draw.maybe(2, " desc") + positions + " limit 2";
  }

  private String where(Scope scope, int depth) {
    return draw.onceIn(2) ? " where " + expressions().condition(scope, Math.min(depth, 1)) : "";
  }

  private Query grouped(From from, Scope outer) {
    List<String> names = draw.some(Draws.NUMBERS, 2);
    String key = expressions().number(from.scope, draw.below(2));
    String sum = expressions().number(from.scope.within(outer), 0);
    List<Column> columns = names.stream().map(name -> new Column(name, INT)).toList();
    String sql =
        "select %s as %s, sum(%s + %s)::int as %s from %s group by %s"
            .formatted(
                key,
                names.getFirst(),
                sum,
                expressions().numberColumn(from.scope),
                names.getLast(),
                from.sql,
                draw.of(names.getFirst(), key, "1"));
    return new Query(
        sql + draw.maybe(5, " having count(*) < 3") + (draw.onceIn(3) ? firstRows(columns, 2) : ""),
        columns);
  }

  /// Selects a column that only a primary key makes valid.
  private Query groupedByKey(Scope outer) {
    Relation table = draw.of(catalog.relations("r"));
    From left = new From(draw.name(table.name()), Scope.of(table));
    From from = on(left, item(outer, left.scope, 0), draw.of("join", "left join"), outer);
    Column key = draw.of(table.key().stream().toList());
    Column shown = draw.of(table.columns());
    String prefix = table.name().local() + ".";
    String sql =
        "select %s, count(*)::int as n from %s group by %s"
            .formatted(
                (from.scope.count(shown.name()) > 1 ? prefix : "") + shown.name(),
                from.sql,
                (from.scope.count(key.name()) > 1 ? prefix : "") + key.name());
    return new Query(sql, List.of(shown, new Column("n", INT)));
  }

  private Query setOperation(Scope outer, int depth) {
    int width = 1 + draw.below(2);
    Query left = numbers(outer, width, depth);
    String operator = draw.of("union", "union all", "except", "intersect");
    String sql = left.sql + " " + operator + " " + numbers(outer, width, depth).sql;
    return new Query(sql + (draw.onceIn(3) ? firstRows(left.columns, width) : ""), left.columns);
  }

  private Query with(Scope outer, int depth) {
    Query inner = query(outer, depth);
    From head = aliased("", inner.columns, 0, Scope.EMPTY);
    From from = new From(head.scope.items().getFirst().alias(), head.scope);
    Query body = select(draw.onceIn(2) ? from : join(from, outer, 0), outer, depth);
    return new Query("with%s as (%s) %s".formatted(head.sql, inner.sql, body.sql), body.columns);
  }

  From from(Scope outer, int depth) {
    From from = item(outer, Scope.EMPTY, depth);
    for (int joins = 0; joins < 2 && draw.onceIn(depth > 0 && joins == 0 ? 2 : 5); joins++) {
      from = join(from, outer, depth - 1);
    }
    return from;
  }

  private From join(From left, Scope outer, int depth) {
    From right = item(outer, left.scope, depth);
    String kind = draw.of("join", "join", "left join", "right join", "full join");
    List<Column> common =
        left.scope.columns().stream().filter(c -> right.scope.count(c.name()) > 0).toList();
    From joined;
    if (draw.onceIn(4)) {
      joined = merged("%s natural %s %s".formatted(left.sql, kind, right.sql), left, right, common);
    } else if (!common.isEmpty() && !draw.onceIn(3)) {
      List<Column> using = draw.some(common, draw.onceIn(4) ? 2 : 1);
      String sql = "%s %s %s using (%s)".formatted(left.sql, kind, right.sql, names(using));
      joined = merged(sql, left, right, using);
      if (draw.onceIn(6)) {
        Scope alias = new Scope(List.of(new Item("j", using, -1)), List.of(), null);
        joined = new From(sql + " as j", joined.scope.and(alias));
      }
    } else {
      joined = on(left, right, kind, outer);
    }
    return draw.onceIn(5)
        ? aliased("(" + joined.sql + ")", joined.scope.columns(), 0, Scope.EMPTY)
        : joined;
  }

  private From on(From left, From right, String kind, Scope outer) {
    Scope both = left.scope.and(right.scope).within(outer);
    return new From(
        "%s %s %s on %s = %s"
            .formatted(left.sql, kind, right.sql, side(left, both), side(right, both)),
        both);
  }

  private String side(From side, Scope both) {
    List<Column> unique =
        side.scope.columns().stream().filter(c -> both.count(c.name()) == 1).toList();
    return expressions().numberColumn(new Scope(side.scope.items(), unique, null));
  }

  private static From merged(String sql, From left, From right, List<Column> merged) {
    Scope both = left.scope.and(right.scope);
    List<Column> rest =
        both.columns().stream()
            .filter(c -> merged.stream().noneMatch(m -> m.name().equals(c.name())))
            .toList();
    return new From(sql, new Scope(both.items(), Scope.concat(merged, rest), null));
  }

  private From item(Scope outer, Scope left, int depth) {
    return draw.fitting(() ->
        switch (draw.below(depth > 0 ? 11 : 9)) {
          case 0, 1, 2 -> function(outer, left);
          case 3 -> relation(draw.of(catalog.relations("vm")), left);
          case 9, 10 -> {
            boolean lateral = !left.items().isEmpty() && draw.onceIn(2);
            Query query = query(lateral ? left.within(outer) : outer, depth - 1);
            yield aliased((lateral ? "lateral (" : "(") + query.sql + ")", query.columns, 0, left);
          }
          default -> relation(draw.of(catalog.relations("r")), left);
        });
  }

  From relation(Relation relation, Scope left) {
    String name = draw.name(relation.name());
    return left.has(relation.name().local()) || draw.onceIn(3)
        ? aliased(name, relation.columns(), relation.rowType(), left)
        : new From(name, Scope.of(relation));
  }

  private From function(Scope outer, Scope left) {
    Routine routine =
        draw.of(
            expressions().functions().stream()
                .filter(f -> !f.outputs().isEmpty() || catalog.rowType(f.result()).isPresent())
                .toList());
    List<Column> columns =
        catalog
            .rowType(routine.result())
            .map(Relation::columns)
            .orElseGet(
                () -> routine.outputs().stream().map(name -> new Column(name, INT)).toList());
    String call = expressions().call(routine, outer, 0);
    long rowType = routine.outputs().isEmpty() ? routine.result() : 0;
    if (draw.onceIn(8)) {
      return aliased(call + " with ordinality", columns, 0, left);
    }
    return left.has(routine.name().local()) || draw.onceIn(2)
        ? aliased(call, columns, rowType, left)
        : new From(call, Scope.of(new Item(routine.name().local(), columns, rowType)));
  }

  /// Adds an alias, and sometimes names for the first columns.
  private From aliased(String sql, List<Column> columns, long rowType, Scope left) {
    String alias = draw.of(Draws.ALIASES.stream().filter(name -> !left.has(name)).toList());
    if (columns.isEmpty() || !draw.onceIn(3)) {
      return new From(sql + " " + alias, Scope.of(new Item(alias, columns, rowType)));
    }
    List<Column> renamed = renamed(columns);
    List<Column> all = Scope.concat(renamed, columns.subList(renamed.size(), columns.size()));
    return new From(
        "%s %s (%s)".formatted(sql, alias, names(renamed)),
        Scope.of(new Item(alias, all, rowType)));
  }

  /// Returns some first columns under names that the others do not have.
  List<Column> renamed(List<Column> columns) {
    int count = 1 + draw.below(Math.clamp(columns.size(), 1, 3));
    List<String> kept = columns.stream().skip(count).map(Column::name).toList();
    List<String> free =
        Scope.concat(Draws.NUMBERS, List.of("p", "t", "x")).stream()
            .filter(name -> !kept.contains(name))
            .toList();
    List<String> names = draw.some(free, Math.min(count, columns.size()));
    return IntStream.range(0, names.size())
        .mapToObj(i -> new Column(names.get(i), columns.get(i).type()))
        .toList();
  }

  static String names(List<Column> columns) {
    return columns.stream().map(Column::name).collect(joining(", "));
  }

  private Expressions expressions() {
    return new Expressions(draw, catalog, Place.QUERY);
  }
}
