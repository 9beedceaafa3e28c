package io.halcyon.clients.storedsql;

import static io.halcyon.clients.storedsql.Catalog.INT;
import static java.util.stream.Collectors.joining;

import io.halcyon.clients.storedsql.Catalog.Column;
import io.halcyon.clients.storedsql.Catalog.Relation;
import io.halcyon.clients.storedsql.Catalog.Routine;
import io.halcyon.clients.storedsql.Catalog.UserType;
import io.halcyon.clients.storedsql.Draws.NoCandidate;
import io.halcyon.clients.storedsql.Scope.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/// Draws expressions. None of them fails at run time, because the order of evaluation may differ.
record Expressions(Draws draw, Catalog catalog, Place place) {
  /// Where an expression is stored. Each place allows all that the one before it allows.
  enum Place {
    ROW_FILTER,
    /// Also the user's types.
    DOMAIN,
    /// Also immutable functions of the user.
    INDEX,
    /// Also the session's state.
    CHECK,
    /// Also subqueries, stable functions and the row types of tables.
    QUERY
  }

  record Typed(String sql, long type) {}

  String number(Scope scope, int depth) {
    return draw.fitting(() -> depth <= 0 ? leaf(scope) : compound(scope, depth - 1));
  }

  private String leaf(Scope scope) {
    return draw.onceIn(8) || (scope.visibleItems().isEmpty() && scope.unqualified().isEmpty())
        ? String.valueOf(draw.below(5))
        : numberColumn(scope);
  }

  String numberColumn(Scope scope) {
    return column(scope, type -> catalog.base(type) == INT).sql;
  }

  private String compound(Scope scope, int depth) {
    return switch (draw.below(16)) {
      case 0, 1 -> leaf(scope);
      case 2 -> "(%s %s %s)".formatted(number(scope, depth), draw.of("+", "-"), leaf(scope));
      case 3 ->
          "%s(%s, %s)"
              .formatted(
                  draw.of("coalesce", "nullif", "greatest"), number(scope, depth), leaf(scope));
      case 4 ->
          "case when %s then %s else %s end"
              .formatted(condition(scope, depth), leaf(scope), leaf(scope));
      case 5 -> "abs(%s)".formatted(number(scope, depth));
      case 6, 7, 8 -> call(draw.of(scalarFunctions()), scope, depth);
      case 9, 10, 11 -> field(row(scope, depth));
      case 12 ->
          allowed(Place.CHECK)
              ? "length(%s::text)".formatted(wholeRow(scope).sql)
              : rowFunction(scope);
      case 13 -> draw.onceIn(4) ? rowFunction(scope) : session();
      default -> queries().scalar(scope, depth);
    };
  }

  /// Returns a number that depends on the session.
  String session() {
    require(Place.CHECK);
    return draw.of(
        "(length(current_user) - 4)",
        "current_setting('app.tenant', true)::int",
        "(current_date > date '2020-01-01')::int");
  }

  String condition(Scope scope, int depth) {
    return draw.fitting(() ->
        switch (draw.below(depth <= 0 ? 7 : 13)) {
          case 0, 1, 2, 3 -> comparison(number(scope, depth), leaf(scope));
          case 4 ->
              "%s %s"
                  .formatted(
                      number(scope, depth),
                      draw.of("in (1, 3)", "is not null", "between 1 and 2", "is distinct from 2"));
          case 5, 6 -> enumCondition(scope);
          case 7 ->
              "(%s %s %s)"
                  .formatted(
                      condition(scope, depth - 1), draw.of("and", "or", "or"), condition(scope, 0));
          case 8 -> rowCondition(scope, depth - 1);
          case 9 ->
              comparison(
                  "row(%s, %s)".formatted(leaf(scope), leaf(scope)), "(2, " + leaf(scope) + ")");
          default -> queries().predicate(scope, depth - 1);
        });
  }

  String comparison(String left, String right) {
    return left + " " + draw.of("=", "<>", "<", "<=", ">=") + " " + right;
  }

  private String enumCondition(Scope scope) {
    require(Place.DOMAIN);
    UserType type = draw.of(catalog.enums());
    String left = value(type.oid(), scope, 0);
    String label = "'" + draw.of(type.labels()) + "'";
    return switch (draw.below(4)) {
      case 0 -> "%s in (%s, '%s')".formatted(left, label, draw.of(type.labels()));
      case 1 -> "%s = any ('{%s}')".formatted(left, String.join(",", draw.some(type.labels(), 2)));
      default -> comparison(left, label);
    };
  }

  private String rowCondition(Scope scope, int depth) {
    Typed row = row(scope, depth);
    return draw.onceIn(2)
        ? row.sql + " is not null"
        : comparison(row.sql, constructed(rowType(row.type), scope, 0));
  }

  /// Returns an expression of any type, for a select list.
  Typed any(Scope scope, int depth) {
    return draw.fitting(() ->
        switch (draw.below(12)) {
          case 0, 1, 2, 3 -> column(scope, _ -> true);
          case 4 -> row(scope, depth);
          case 5 ->
              new Typed(
                  draw.of("%s::pg_catalog.text", "to_jsonb(%s)::pg_catalog.text")
                      .formatted(wholeRow(scope).sql),
                  Catalog.TEXT);
          case 6 -> {
            long type = draw.of(catalog.enums()).oid();
            yield new Typed(value(type, scope, depth), type);
          }
          default -> new Typed(number(scope, depth), INT);
        });
  }

  /// Returns a value for a column or parameter. Types that the user has not defined get an integer.
  String value(long declared, Scope scope, int depth) {
    long type = catalog.base(declared);
    if (catalog.type(type).isEmpty() && catalog.rowType(type).isEmpty()) {
      return number(scope, depth);
    }
    require(Place.DOMAIN);
    List<Typed> found = new ArrayList<>(columns(scope, t -> catalog.base(t) == type));
    wholeRows(scope).stream().filter(row -> row.type == type).forEach(found::add);
    if (!found.isEmpty() && !draw.onceIn(4)) {
      return draw.of(found).sql;
    }
    return catalog
        .type(type)
        .map(e -> "'%s'::%s".formatted(draw.of(e.labels()), draw.name(e.name())))
        .orElseGet(() -> constructed(rowType(type), scope, depth));
  }

  private String constructed(Relation type, Scope scope, int depth) {
    require(type.kind() == 'c' ? Place.DOMAIN : Place.QUERY);
    String name = draw.name(type.name());
    if (draw.onceIn(2)) {
      return "'%s'::%s".formatted(Probes.text(catalog, type.rowType(), draw.below(20)), name);
    }
    return type.columns().stream()
        .map(field ->
            field.type() == INT || catalog.type(field.type()).filter(t -> t.base() == 0).isPresent()
                ? value(field.type(), scope, depth - 1)
                : "null")
        .collect(joining(", ", "row(", ")::" + name));
  }

  /// Returns a value of a named row type.
  private Typed row(Scope scope, int depth) {
    require(Place.DOMAIN);
    return switch (draw.below(6)) {
      case 0, 1 -> column(scope, type -> catalog.rowType(catalog.base(type)).isPresent());
      case 2 -> draw.of(wholeRows(scope).stream().filter(row -> row.type > 0).toList());
      case 3 -> {
        Routine routine =
            draw.of(
                functions().stream()
                    .filter(f -> !f.set() && catalog.rowType(f.result()).isPresent())
                    .toList());
        yield new Typed(call(routine, scope, depth), routine.result());
      }
      default -> {
        Relation type = draw.of(catalog.relations(draw.onceIn(3) ? "r" : "c"));
        yield new Typed(constructed(type, scope, depth), type.rowType());
      }
    };
  }

  private String field(Typed row) {
    List<Column> fields =
        rowType(row.type).columns().stream().filter(c -> c.type() == INT).toList();
    return "(%s).%s".formatted(row.sql, draw.of(fields).name());
  }

  /// Returns a call that is written like a column.
  private String rowFunction(Scope scope) {
    Item item = draw.of(scope.visibleItems());
    List<Routine> fitting =
        scalarFunctions().stream()
            .filter(f -> f.arguments().equals(List.of(item.rowType())))
            .toList();
    return item.alias() + "." + draw.of(fitting).name().local();
  }

  String call(Routine routine, Scope scope, int depth) {
    int count = routine.arguments().size() - (draw.onceIn(3) ? 0 : routine.defaults());
    return routine.arguments().stream()
        .limit(count)
        .map(type -> value(type, scope, depth))
        .collect(joining(", ", draw.name(routine.name()) + "(", ")"));
  }

  /// Returns the functions that may be called here.
  List<Routine> functions() {
    require(Place.INDEX);
    return catalog.routines().stream()
        .filter(f -> f.volatility() == 'i' || (f.volatility() == 's' && allowed(Place.QUERY)))
        .toList();
  }

  List<Routine> scalarFunctions() {
    return functions().stream().filter(f -> f.result() == INT && !f.set()).toList();
  }

  Typed column(Scope scope, LongPredicate type) {
    return draw.of(columns(scope, type));
  }

  /// Prefers names without a qualifier, which later DDL can capture.
  private List<Typed> columns(Scope scope, LongPredicate type) {
    List<Typed> found = new ArrayList<>();
    scope.unqualified().stream()
        .filter(c -> type.test(c.type()))
        .forEach(c -> found.add(new Typed(c.name(), c.type())));
    if (found.isEmpty() || draw.onceIn(3)) {
      for (Item item : scope.visibleItems()) {
        item.columns().stream()
            .filter(c -> type.test(c.type()))
            .forEach(c -> found.add(new Typed(item.alias() + "." + c.name(), c.type())));
      }
    }
    return found;
  }

  private Typed wholeRow(Scope scope) {
    return draw.of(wholeRows(scope));
  }

  private List<Typed> wholeRows(Scope scope) {
    return scope.visibleItems().stream()
        .filter(item -> item.rowType() >= 0)
        .map(item ->
            new Typed(
                scope.count(item.alias()) > 0 || draw.onceIn(4)
                    ? "coalesce(" + item.alias() + ".*)"
                    : item.alias(),
                item.rowType()))
        .toList();
  }

  private Relation rowType(long type) {
    return catalog.rowType(catalog.base(type)).orElseThrow();
  }

  private Queries queries() {
    require(Place.QUERY);
    return new Queries(draw, catalog);
  }

  private boolean allowed(Place needed) {
    return place.compareTo(needed) >= 0;
  }

  private void require(Place needed) {
    if (!allowed(needed)) {
      throw new NoCandidate();
    }
  }
}
