package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.core.runtime.Lists;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Finds the functions that a subscriber calls for each row, and that need a search path.
/// Subscribers of both sides have none. Stateless.
final class SearchPathCheck {
  /// Those whose body is resolved with the caller's search path, or at their creation.
  private static final String FUNCTIONS =
      """
      select p.oid, n.nspname || '.' || p.proname, p.oid::regprocedure, pg_get_functiondef(p.oid),
        p.prosrc
      from pg_proc p join pg_namespace n on n.oid = p.pronamespace
        join pg_language l on l.oid = p.prolang
      where %s and l.lanname in ('sql', 'plpgsql') and p.prokind = 'f'
        and not exists (select from unnest(p.proconfig) setting where setting ^@ 'search_path=')
      """
          .formatted(Sql.USER_SCHEMA);

  /// The names that only a search path resolves. Every table and view is also a type.
  private static final String NAMES =
      """
      select proname, true, n.nspname from pg_proc join pg_namespace n on n.oid = pronamespace
      where %1$s and proname not in (
        select proname from pg_proc where pronamespace = 'pg_catalog'::regnamespace)
      union
      select typname, false, n.nspname from pg_type join pg_namespace n on n.oid = typnamespace
      where %1$s and typname not in (
        select typname from pg_type where typnamespace = 'pg_catalog'::regnamespace)
      """
          .formatted(Sql.USER_SCHEMA);

  private SearchPathCheck() {}

  static List<Finding> run(Database source, StoredExpressions expressions) {
    List<Fields> functions = source.query(FUNCTIONS);
    Map<BodyReference, Set<String>> schemas = new HashMap<>();
    for (Fields row : source.query(NAMES)) {
      schemas
          .computeIfAbsent(new BodyReference("", row.text(0), row.flag(1)), _ -> new TreeSet<>())
          .add(row.text(2));
    }
    Set<Long> called =
        new HashSet<>(Lists.map(expressions.calls(), StoredExpressions.Call::function));
    Deque<Fields> pending =
        new ArrayDeque<>(Lists.filter(functions, f -> called.contains(f.number(0))));
    List<Finding> findings = new ArrayList<>();
    while (!pending.isEmpty()) {
      Fields function = pending.pop();
      // A body in standard SQL has no source text, and is printed with all its schemas.
      List<BodyReference> references =
          BodyReference.in(function.text(function.text(4).isEmpty() ? 3 : 4));
      List<BodyReference> unresolved = Lists.filter(references, schemas::containsKey);
      if (!unresolved.isEmpty()) {
        findings.add(finding(function, unresolved, schemas));
        // With the remedy, the functions that it calls get its search path.
        continue;
      }
      for (BodyReference reference : Lists.filter(references, BodyReference::isCall)) {
        String name = reference.schema() + "." + reference.name();
        functions.stream()
            .filter(other -> other.text(1).equals(name) && called.add(other.number(0)))
            .forEach(pending::add);
      }
    }
    return findings;
  }

  private static Finding finding(
      Fields function, List<BodyReference> unresolved, Map<BodyReference, Set<String>> schemas) {
    Set<String> path = new TreeSet<>();
    unresolved.forEach(name -> path.addAll(schemas.getOrDefault(name, Set.of())));
    return Finding.acceptable(
        "search path of " + function.text(2),
        "replication calls it without a search path, and it names %s without a schema"
            .formatted(Finding.list(new TreeSet<>(Lists.map(unresolved, BodyReference::name)))),
        "Run ALTER FUNCTION %s SET search_path = %s".formatted(function.text(2), Sql.names(path)));
  }
}
