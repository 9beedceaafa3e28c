package io.halcyon.clients.storedsql;

import static io.halcyon.clients.storedsql.Catalog.INT;
import static java.util.stream.Collectors.joining;

import io.halcyon.clients.storedsql.Catalog.Column;
import io.halcyon.clients.storedsql.Catalog.Name;
import io.halcyon.clients.storedsql.Catalog.Relation;
import io.halcyon.clients.storedsql.Catalog.Routine;
import io.halcyon.clients.storedsql.Expressions.Place;
import io.halcyon.clients.storedsql.Queries.From;
import io.halcyon.clients.storedsql.Queries.Query;
import io.halcyon.clients.storedsql.Scope.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Draws the statements that create objects.
///
/// A quoted body names no object of the user, so no later DDL breaks it. Other SQL calls only
/// immutable and stable functions; a body that writes, or that DDL can break, is volatile.
record Definitions(Draws draw, Catalog catalog) {
  /// The start of every schema.
  static final List<String> PREAMBLE =
      List.of(
          "create schema s",
          "grant usage on schema s to plain",
          "alter default privileges grant all on tables to plain",
          "create function fired() returns trigger language plpgsql as $$ begin raise notice 'fired %', tg_name; return new; end $$");

  /// What stored SQL refers to, in the order of creation.
  static final List<Function<Definitions, String>> FOUNDATION =
      List.of(
          Definitions::enumType,
          Definitions::compositeType,
          Definitions::domain,
          Definitions::table,
          Definitions::table,
          Definitions::table,
          Definitions::quotedFunction,
          Definitions::quotedFunction,
          Definitions::rowFunction,
          Definitions::rowFunction);

  /// What stores SQL. A schema has each entry once.
  static final List<Function<Definitions, String>> STORED =
      List.of(
          Definitions::view,
          Definitions::view,
          Definitions::view,
          Definitions::view,
          Definitions::updatableView,
          Definitions::materializedView,
          Definitions::policy,
          Definitions::policy,
          Definitions::check,
          Definitions::check,
          Definitions::columnDefault,
          Definitions::generatedColumn,
          Definitions::index,
          Definitions::trigger,
          Definitions::publication,
          Definitions::domainCheck,
          Definitions::immutableFunction,
          Definitions::stableFunction,
          Definitions::queryFunction,
          Definitions::writingFunction,
          Definitions::writingFunction);

  private static final int ROWS = 4;

  String enumType() {
    return "create type %s as enum ('%s')"
        .formatted(newName(Draws.TYPES), String.join("', '", draw.some(Draws.LABELS, 3)));
  }

  String compositeType() {
    List<String> fields =
        new ArrayList<>(
            draw.some(Draws.NUMBERS, 2 + draw.below(2)).stream()
                .map(name -> name + " int")
                .toList());
    if (draw.onceIn(3)) {
      fields.add("q " + draw.name(draw.of(catalog.enums()).name()));
    }
    return "create type %s as (%s)".formatted(newName(Draws.TYPES), String.join(", ", fields));
  }

  String domain() {
    String base =
        draw.onceIn(3)
            ? "int"
            : draw.name(
                draw.onceIn(2)
                    ? draw.of(catalog.enums()).name()
                    : draw.of(catalog.relations("c")).name());
    return "create domain %s as %s".formatted(newName(Draws.TYPES), base);
  }

  String domainCheck() {
    Catalog.UserType domain = draw.of(catalog.domains());
    Scope value = new Scope(List.of(), List.of(new Column("value", domain.base())), null);
    String condition = at(Place.DOMAIN).condition(value, 1);
    if (!condition.contains("value")) {
      throw new Draws.NoCandidate();
    }
    return "alter domain %s add constraint %s check (%s)"
        .formatted(draw.name(domain.name()), label("k"), condition);
  }

  /// Returns a table with rows, whose keys are below those of {@link Probes}.
  String table() {
    List<String> numbers = draw.some(Draws.NUMBERS, 2 + draw.below(2));
    List<Column> columns =
        new ArrayList<>(numbers.stream().map(name -> new Column(name, INT)).toList());
    List<String> declared = new ArrayList<>(numbers.stream().map(name -> name + " int").toList());
    int key = draw.below(numbers.size());
    declared.set(key, declared.get(key) + " primary key");
    for (String name : draw.some(Draws.OTHER_COLUMNS, draw.below(3))) {
      long type =
          draw.onceIn(2)
              ? draw.of(catalog.enums()).oid()
              : draw.of(catalog.relations("c")).rowType();
      columns.add(new Column(name, type));
      declared.add(name + " " + typeName(type));
    }
    List<String> rows = new ArrayList<>();
    for (int row = 1; row <= ROWS; row++) {
      List<String> values =
          new ArrayList<>(
              columns.stream()
                  .map(c -> Probes.literal(catalog, c.type(), draw.below(60)))
                  .toList());
      values.set(key, String.valueOf(row));
      rows.add("(" + String.join(", ", values) + ")");
    }
    return "create table %1$s (%2$s); insert into %1$s values %3$s"
        .formatted(newName(Draws.RELATIONS), String.join(", ", declared), String.join(", ", rows));
  }

  /// Returns a function whose result tells it from its overloads.
  String quotedFunction() {
    return overload(newName(Draws.FUNCTIONS));
  }

  String overload(String name) {
    String type =
        draw.onceIn(4)
            ? typeName(draw.of(catalog.relations("rc")).rowType())
            : draw.of("int", "bigint", "bigint", "numeric", "anyelement");
    String value =
        List.of("int", "bigint", "numeric").contains(type)
            ? "$1::int"
            : "pg_catalog.length($1::pg_catalog.text)";
    return "create function %s(%s%s) returns int immutable language sql as 'select (%s + %d) %% 5'"
        .formatted(name, type, draw.maybe(5, ", int default 1"), value, draw.below(5));
  }

  /// Returns a function with a row type as its result, which also fills columns that are added
  /// later.
  String rowFunction() {
    Relation type = draw.of(catalog.relations("rc"));
    List<String> taken = catalog.routines().stream().map(f -> f.name().local()).toList();
    String name = newName(Draws.ROW_FUNCTIONS.stream().filter(n -> !taken.contains(n)).toList());
    String typeName = draw.name(type.name());
    if (type.kind() == 'r' && draw.onceIn(3)) {
      return "create function %1$s() returns setof %2$s stable language sql begin atomic select whole from %2$s whole; end"
          .formatted(name, typeName);
    }
    boolean set = !draw.onceIn(4);
    String rows =
        IntStream.range(0, set ? 3 : 1)
            .mapToObj(_ ->
                Draws.NUMBERS.stream()
                    .map(c -> "\"%s\":%d".formatted(c.replace("\"", ""), 1 + draw.below(4)))
                    .collect(joining(",", "{", "}")))
            .collect(joining(",", "[", "]"));
    return "create function %1$s(%2$s default null) returns %3$s%2$s %4$s language sql as $$ select jsonb_populate_record($1, j) from jsonb_array_elements('%5$s') j $$"
        .formatted(name, typeName, set ? "setof " : "", set ? "stable" : "immutable", rows);
  }

  String view() {
    Query query = queries().query(Scope.EMPTY, 1 + draw.below(2));
    return "create view %s%s%s as %s"
        .formatted(
            newName(Draws.RELATIONS),
            columnList(query, 3),
            draw.maybe(6, " with (security_invoker)"),
            query.sql());
  }

  String updatableView() {
    Query query = queries().simple();
    return "create view %s%s as %s%s"
        .formatted(
            newName(Draws.RELATIONS),
            columnList(query, 2),
            query.sql(),
            draw.maybe(2, " with check option"));
  }

  String materializedView() {
    Query query = queries().query(Scope.EMPTY, 1);
    return "create materialized view %s%s as %s"
        .formatted(newName(Draws.RELATIONS), columnList(query, 3), query.sql());
  }

  private String columnList(Query query, int times) {
    return draw.onceIn(times) ? " (" + Queries.names(queries().renamed(query.columns())) + ")" : "";
  }

  String policy() {
    Relation table = anyTable();
    Scope scope = Scope.of(table);
    Expressions expressions = at(Place.QUERY);
    String using = draw.onceIn(3) ? expressions.condition(scope, 2) : queries().predicate(scope, 0);
    String check = draw.onceIn(2) ? " with check (" + expressions.condition(scope, 1) + ")" : "";
    return "alter table %1$s enable row level security; create policy %2$s on %1$s using (%3$s)%4$s"
        .formatted(draw.name(table.name()), label("p"), using, check);
  }

  String check() {
    Relation table = anyTable();
    Scope scope = columnsOf(table);
    Expressions expressions = at(Place.CHECK);
    String condition =
        draw.onceIn(2)
            ? expressions.comparison(expressions.numberColumn(scope), expressions.session())
            : expressions.condition(scope, 2);
    String tail =
        draw.onceIn(3) ? ") not valid" : " or %s <= %d)".formatted(key(table).name(), ROWS + 1);
    return "alter table %s add constraint %s check (%s%s"
        .formatted(draw.name(table.name()), label("k"), condition, tail);
  }

  /// Returns a check that reads the session, and an index on a function, which must not affect it.
  String sessionCheckAndIndex() {
    Relation table = anyTable();
    String name = draw.name(table.name());
    String call =
        at(Place.INDEX).call(draw.of(at(Place.INDEX).scalarFunctions()), columnsOf(table), 0);
    return "alter table %s add constraint %s check (coalesce(%s, 0) in (1, 2) or %s <= %d)"
            .formatted(name, label("k"), at(Place.CHECK).session(), key(table).name(), ROWS + 1)
        + "; create index %s on %s ((%s))".formatted(label("i"), name, call);
  }

  String columnDefault() {
    Relation table = anyTable();
    Column column = draw.of(writable(table));
    return "alter table %s alter %s set default %s"
        .formatted(
            draw.name(table.name()),
            column.name(),
            at(Place.CHECK).value(column.type(), Scope.EMPTY, 2));
  }

  String generatedColumn() {
    Relation table = anyTable();
    return "alter table %s add %s int generated always as (%s) stored"
        .formatted(
            draw.name(table.name()),
            draw.numberColumn(),
            at(Place.INDEX).number(columnsOf(table), 2));
  }

  /// Returns a unique index, since only its violations show what an index means.
  String index() {
    Relation table = anyTable();
    Scope scope = columnsOf(table);
    String where = draw.onceIn(3) ? "" : " where " + at(Place.INDEX).condition(scope, 1);
    String first =
        draw.onceIn(2)
            ? at(Place.INDEX).call(draw.of(at(Place.INDEX).scalarFunctions()), scope, 0)
            : at(Place.INDEX).number(scope, 2);
    return "create unique index %s on %s ((%s), (%s))%s"
        .formatted(
            label("i"), draw.name(table.name()), first, at(Place.INDEX).number(scope, 1), where);
  }

  String trigger() {
    Relation table = anyTable();
    boolean update = draw.onceIn(2);
    List<Item> rows =
        (update ? List.of("old", "new") : List.of("new"))
            .stream().map(name -> new Item(name, table.columns(), table.rowType())).toList();
    Routine function = draw.of(catalog.routines().stream().filter(Probes::isTrigger).toList());
    return "create trigger %s %s %s on %s for each row when (%s) execute function %s()"
        .formatted(
            label("g"),
            draw.of("before", "after"),
            update ? "update" : "insert or update",
            draw.name(table.name()),
            at(Place.CHECK).condition(new Scope(rows, List.of(), null), 2),
            draw.name(function.name()));
  }

  String publication() {
    Relation table = draw.of(catalog.relations("r").stream().filter(t -> !t.filtered()).toList());
    List<Column> columns =
        table.columns().stream().filter(c -> c.type() == INT && !c.generated()).toList();
    Scope scope = Scope.of(new Item(table.name().local(), columns, -1));
    return "create publication %s for table %s where (%s) with (publish = 'insert')"
        .formatted(label("b"), draw.name(table.name()), at(Place.ROW_FILTER).condition(scope, 2));
  }

  /// The name and parameters of a function, as SQL and as its body sees them.
  private record Head(String sql, Scope scope) {}

  private Head head(List<String> names) {
    String name = draw.of(names);
    List<Column> parameters = new ArrayList<>(List.of(new Column(draw.numberColumn(), INT)));
    String declared = parameters.getFirst().name() + " int";
    if (!draw.onceIn(3)) {
      long type =
          draw.of(
              List.of(
                  INT, draw.of(catalog.enums()).oid(), draw.of(catalog.relations("c")).rowType()));
      parameters.add(new Column(draw.of(Draws.OTHER_COLUMNS), type));
      declared +=
          ", %s %s default %s"
              .formatted(
                  parameters.getLast().name(),
                  typeName(type),
                  at(Place.INDEX).value(type, Scope.EMPTY, 1));
    }
    return new Head(
        "create function %s(%s)".formatted(newName(List.of(name)), declared),
        Scope.of(new Item(name, parameters, -1)));
  }

  String immutableFunction() {
    Head head = head(Draws.FUNCTIONS);
    return "%s returns int immutable return %s"
        .formatted(head.sql, at(Place.INDEX).number(head.scope, 2));
  }

  String stableFunction() {
    Head head = head(Draws.FUNCTIONS);
    return "%s returns int stable return %s".formatted(head.sql, queries().scalar(head.scope, 1));
  }

  String queryFunction() {
    Head head = head(Draws.ROW_FUNCTIONS);
    if (draw.onceIn(2)) {
      Query query = queries().numbers(head.scope, 2, 1);
      String outputs = query.columns().stream().map(c -> c.name() + " int").collect(joining(", "));
      return "%s returns table (%s) stable begin atomic %s; end"
          .formatted(head.sql, outputs, query.sql());
    }
    Query query = queries().query(head.scope, 1);
    return "%s returns %s begin atomic %s; end"
        .formatted(head.sql, outputs(query.columns()), query.sql());
  }

  /// Returns a function that changes at most one row, so that the order of rows does not matter.
  String writingFunction() {
    Head head = head(List.of("put", "post"));
    Relation table = anyTable();
    String alias = draw.onceIn(3) ? draw.of(Draws.ALIASES) : table.name().local();
    String target =
        draw.name(table.name()) + (alias.equals(table.name().local()) ? "" : " as " + alias);
    Scope row = Scope.of(new Item(alias, table.columns(), table.rowType()));
    String key = key(table).name();
    Column column = draw.of(writable(table));
    Scope returned = row;
    String statement;
    if (draw.onceIn(2)) {
      Scope both = row.and(Scope.of(new Item("excluded", table.columns(), -1))).within(head.scope);
      String action =
          draw.onceIn(5)
              ? "nothing"
              : "update set %s = %s%s"
                  .formatted(
                      column.name(),
                      value(column, both),
                      draw.onceIn(3) ? " where " + at(Place.QUERY).condition(both, 1) : "");
      statement =
          "insert into %s (%s, %s) values ($1, %s) on conflict (%s) do %s"
              .formatted(target, key, column.name(), value(column, head.scope), key, action);
    } else {
      Relation other = anyTable();
      From from = queries().relation(other, row);
      Item item = from.scope().items().getFirst();
      String otherKey = item.columns().get(other.columns().indexOf(key(other))).name();
      returned = row.and(from.scope());
      String where =
          " where %s.%s = $1 and %s.%s = %s"
              .formatted(
                  alias,
                  key,
                  item.alias(),
                  otherKey,
                  at(Place.QUERY).numberColumn(new Scope(row.items(), List.of(), null)));
      statement =
          draw.onceIn(4)
              ? "delete from %s using %s%s".formatted(target, from.sql(), where)
              : "update %s set %s = %s from %s%s"
                  .formatted(
                      target,
                      column.name(),
                      value(column, returned.within(head.scope)),
                      from.sql(),
                      where);
    }
    String result =
        switch (draw.below(4)) {
          case 0 ->
              "setof int begin atomic %s returning %s"
                  .formatted(statement, at(Place.QUERY).number(returned.within(head.scope), 1));
          case 1 ->
              "setof %s begin atomic %s returning %s.*"
                  .formatted(draw.name(table.name()), statement, alias);
          default ->
              "%s begin atomic %s returning *".formatted(outputs(returned.columns()), statement);
        };
    return head.sql + " returns " + result + "; end";
  }

  private String value(Column column, Scope scope) {
    return at(Place.QUERY).value(column.type(), scope, 1);
  }

  private String outputs(List<Column> columns) {
    return IntStream.range(0, columns.size())
        .mapToObj(i -> "o" + i + " " + typeName(columns.get(i).type()))
        .collect(joining(", ", "table (", ")"));
  }

  String typeName(long type) {
    if (type == INT || type == Catalog.TEXT) {
      return type == INT ? "int" : "pg_catalog.text";
    }
    Name name =
        catalog
            .type(type)
            .map(Catalog.UserType::name)
            .or(() -> catalog.rowType(type).map(Relation::name))
            .orElseThrow(Draws.NoCandidate::new);
    return draw.name(name);
  }

  String newName(List<String> names) {
    return (draw.onceIn(3) ? draw.of(catalog.schemas()) + "." : "") + draw.of(names);
  }

  private String label(String prefix) {
    return prefix + draw.below(100);
  }

  /// Prefers the oldest table, since the expressions of one table can affect each other.
  private Relation anyTable() {
    List<Relation> tables = catalog.relations("r");
    return draw.of(draw.onceIn(2) ? tables.stream().limit(1).toList() : tables);
  }

  private Column key(Relation table) {
    return draw.of(table.key().stream().toList());
  }

  private static List<Column> writable(Relation table) {
    return table.columns().stream().filter(c -> !c.key() && !c.generated()).toList();
  }

  private static Scope columnsOf(Relation table) {
    return Scope.of(new Item(table.name().local(), table.columns(), -1));
  }

  private Expressions at(Place place) {
    return new Expressions(draw, catalog, place);
  }

  private Queries queries() {
    return new Queries(draw, catalog);
  }
}
