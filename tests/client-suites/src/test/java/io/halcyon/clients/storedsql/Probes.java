package io.halcyon.clients.storedsql;

import static io.halcyon.clients.storedsql.Catalog.INT;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import io.halcyon.clients.storedsql.Catalog.Column;
import io.halcyon.clients.storedsql.Catalog.Relation;
import io.halcyon.clients.storedsql.Catalog.Routine;
import io.halcyon.clients.storedsql.Catalog.UserType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The statements that show what each object of a catalog means. Each is rolled back.
final class Probes {
  /// @param object an OID in PostgreSQL, which identifies the object through renames
  record Probe(long object, String sql) {}

  /// Lists the objects, and so what a `CASCADE` or a restore has left.
  static final Probe INVENTORY =
      new Probe(
          0,
          """
          with n as (select oid, nspname from pg_namespace where nspname !~ '^(pg_|information|halcyon_)') \
          select 'relation' as kind, relname as name from pg_class join n on n.oid = relnamespace where relname !~ '_pkey' \
          union all select 'function', proname from pg_proc join n on n.oid = pronamespace \
          union all select 'check', conname from pg_constraint join n on n.oid = connamespace where contype = 'c' \
          union all select 'policy', polname from pg_policy \
          union all select 'trigger', tgname from pg_trigger \
          union all select 'published', tablename from pg_publication_tables\
          """);

  private static final String AS_PLAIN = "set local role plain; ";
  private static final long TRIGGER = 2279;
  private static final Map<Long, String> BUILT_IN = Map.of(20L, "bigint", 1700L, "numeric");

  private final Catalog catalog;
  private final List<Probe> probes = new ArrayList<>();

  private Probes(Catalog catalog) {
    this.catalog = catalog;
  }

  /// Returns the probes in the order in which the objects were created, so a cause comes before its
  /// consequences.
  static List<Probe> of(Catalog catalog) {
    Probes all = new Probes(catalog);
    catalog.domains().forEach(all::domain);
    catalog.relations("r").forEach(all::table);
    catalog.relations("v").forEach(all::view);
    catalog.relations("m").forEach(all::materializedView);
    catalog.routines().stream().filter(routine -> !isTrigger(routine)).forEach(all::routine);
    return all.probes.stream().sorted(Comparator.comparingLong(Probe::object)).toList();
  }

  /// Returns a third of each object's probes, but at least one, and others at the next step.
  static List<Probe> inTurn(List<Probe> probes, int step) {
    List<Probe> chosen = new ArrayList<>();
    for (List<Probe> own :
        probes.stream().collect(groupingBy(Probe::object, TreeMap::new, toList())).values()) {
      int period = Math.min(3, own.size());
      for (int i = step % period; i < own.size(); i += period) {
        chosen.add(own.get(i));
      }
    }
    return chosen;
  }

  static boolean isTrigger(Routine routine) {
    return routine.result() == TRIGGER;
  }

  private void domain(UserType domain) {
    for (int n = 0; n < 3; n++) {
      add(
          domain.oid(),
          "select '%s'::%s as v"
              .formatted(text(catalog, domain.base(), n), domain.name().qualified()));
    }
  }

  private void table(Relation table) {
    String name = table.name().qualified();
    long id = table.rowType();
    addForBothRoles(id, "select * from " + name);
    List<Column> columns = table.columns().stream().filter(c -> !c.generated()).toList();
    add(id, insert(table, columns.stream().filter(Column::key).toList(), 0));
    for (int n = 0; n < 4; n++) {
      add(id, (n % 2 == 1 ? AS_PLAIN : "") + insert(table, columns, n));
    }
    Optional<Column> changed =
        columns.stream().filter(c -> !c.key() && c.type() == INT).findFirst();
    if (changed.isPresent() && table.key().isPresent()) {
      addForBothRoles(
          id,
          "update %s set %s = 3 where %s = 2 returning *"
              .formatted(name, changed.get().name(), table.key().get().name()));
    }
    if (table.filtered()) {
      add(
          id,
          "select 'select * from %1$s where ' || rowfilter from pg_publication_tables where quote_ident(schemaname) || '.' || quote_ident(tablename) = '%1$s'"
                  .formatted(name)
              + Database.GEXEC);
    }
  }

  private void view(Relation view) {
    addForBothRoles(view.rowType(), "select * from " + view.name().qualified());
    List<Column> numbers = view.columns().stream().filter(c -> c.type() == INT).toList();
    if (!numbers.isEmpty()) {
      String values =
          IntStream.range(0, numbers.size()).mapToObj(i -> "" + (5 + i)).collect(joining(", "));
      add(
          view.rowType(),
          "insert into %s (%s) values (%s) returning *"
              .formatted(view.name().qualified(), Queries.names(numbers), values));
    }
  }

  private void materializedView(Relation view) {
    add(
        view.rowType(),
        "refresh materialized view %1$s; select * from %1$s".formatted(view.name().qualified()));
  }

  private void routine(Routine routine) {
    List<Long> required =
        routine.arguments().subList(0, routine.arguments().size() - routine.defaults());
    add(routine.oid(), call(routine, required, 1));
    add(routine.oid(), AS_PLAIN + call(routine, routine.arguments(), 2));
    if (routine.volatility() == 'v') {
      add(routine.oid(), call(routine, required, 6));
    }
  }

  private String call(Routine routine, List<Long> types, int n) {
    return types.stream()
        .map(type -> argument(type, n))
        .collect(joining(", ", "select * from " + routine.name().qualified() + "(", ")"));
  }

  private String argument(long type, int n) {
    return catalog
        .type(type)
        .map(UserType::name)
        .or(() -> catalog.rowType(type).map(Relation::name))
        .map(name -> "'%s'::%s".formatted(text(catalog, type, n), name.qualified()))
        .orElse(n + "::" + BUILT_IN.getOrDefault(type, "int"));
  }

  private String insert(Relation table, List<Column> columns, int n) {
    String values =
        IntStream.range(0, columns.size())
            .mapToObj(i ->
                columns.get(i).key()
                    ? "" + (5 + n)
                    : literal(catalog, columns.get(i).type(), n * (i + 2) + i))
            .collect(joining(", "));
    return "insert into %s (%s) values (%s) returning *"
        .formatted(table.name().qualified(), Queries.names(columns), values);
  }

  /// Returns the `n`th sample of a type as SQL. Some are NULL.
  static String literal(Catalog catalog, long type, int n) {
    if (n % 11 == 10) {
      return "null";
    }
    return type == INT ? text(catalog, type, n) : "'" + text(catalog, type, n) + "'";
  }

  /// Returns the `n`th sample of a type in its text form.
  static String text(Catalog catalog, long declared, int n) {
    long type = catalog.base(declared);
    Optional<Relation> row = catalog.rowType(type);
    if (row.isPresent()) {
      List<Column> fields = row.get().columns();
      return IntStream.range(0, fields.size())
          .mapToObj(i -> text(catalog, fields.get(i).type(), n + i * (1 + n / 4)))
          .map(field -> field.startsWith("(") ? "" : field)
          .collect(joining(",", "(", ")"));
    }
    return catalog
        .type(type)
        .map(e -> e.labels().get(n % e.labels().size()))
        .orElse(String.valueOf(1 + n % 4));
  }

  private void addForBothRoles(long object, String sql) {
    add(object, sql);
    add(object, AS_PLAIN + sql);
  }

  private void add(long object, String sql) {
    probes.add(new Probe(object, sql));
  }
}
