package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The expressions that a subscriber evaluates for each row: those of generated columns, checks,
/// indexes and partition keys. Where the two sides evaluate one differently, they store different
/// values, or a stream stops.
record StoredExpressions(Database source, List<Call> calls) {
  /// The function and collation of a call or an operator in a `pg_node_tree`.
  private static final Pattern CALL =
      Pattern.compile(":(?:op)?funcid (\\d+) [^{}]*?:inputcollid (\\d+)");

  /// A partition repeats its parent's expressions. Each row has a label, a tree, its table or else
  /// its schema, and whether it only serves searches.
  private static final String TREES =
      """
      with relations as (
        select c.oid, c.relispartition, n.nspname, n.nspname || '.' || c.relname as label
        from pg_class c join pg_namespace n on n.oid = c.relnamespace where %1$s)
      select r.label || '.' || a.attname, d.adbin::text, r.oid, '', false
      from pg_attrdef d join relations r on r.oid = d.adrelid and not r.relispartition
        join pg_attribute a on a.attrelid = r.oid and a.attnum = d.adnum and a.attgenerated <> ''
      union all
      select r.label || ' ' || k.conname, k.conbin::text, r.oid, '', false
      from pg_constraint k join relations r on r.oid = k.conrelid
      where k.contype = 'c' and k.conislocal
      union all
      select n.nspname || '.' || t.typname, k.conbin::text, 0, n.nspname, false
      from pg_constraint k join pg_type t on t.oid = k.contypid
        join pg_namespace n on n.oid = t.typnamespace
      where k.contype = 'c' and %1$s
      union all
      select x.label, concat(i.indexprs, i.indpred), i.indrelid, '',
        not (i.indisunique or i.indisexclusion)
      from pg_index i join relations x on x.oid = i.indexrelid and not x.relispartition
      where i.indexprs is not null or i.indpred is not null
      union all
      select 'the partition key of ' || r.label, p.partexprs::text, r.oid, '', false
      from pg_partitioned_table p join relations r on r.oid = p.partrelid
      where p.partexprs is not null
      """
          .formatted(Sql.USER_SCHEMA);

  /// A call of a function, also through an operator.
  ///
  /// @param object the label of what has the expression
  /// @param onlyForSearches whether its result neither is stored in a row nor refuses one
  record Call(String object, long function, long collation, boolean onlyForSearches) {}

  /// @param tables those that are copied
  static StoredExpressions read(Database source, List<Table> tables, Set<String> excluded) {
    Set<Long> copied = new HashSet<>(Lists.map(tables, Table::oid));
    List<Call> calls = new ArrayList<>();
    for (Fields row : source.query(TREES)) {
      boolean ofDomain = row.number(2) == 0;
      boolean omitted = ofDomain ? excluded.contains(row.text(3)) : !copied.contains(row.number(2));
      if (!omitted) {
        CALL.matcher(row.text(1))
            .results()
            .map(call ->
                new Call(
                    row.text(0),
                    Long.parseLong(call.group(1)),
                    Long.parseLong(call.group(2)),
                    row.flag(4)))
            .forEach(calls::add);
      }
    }
    return new StoredExpressions(source, calls);
  }

  /// Returns the objects whose stored values or accepted rows depend on one of these built-in
  /// functions under one of these collations.
  ///
  /// @param names a regular expression for the functions' whole names
  Set<String> using(String names, Collection<String> collationOids) {
    List<String> functions =
        source.texts(
            "select oid from pg_proc where pronamespace = 'pg_catalog'::regnamespace and proname ~ "
                + Sql.literal("^(" + names + ")$"));
    Set<String> objects = new TreeSet<>();
    for (Call call : calls) {
      if (!call.onlyForSearches()
          && functions.contains("" + call.function())
          && collationOids.contains("" + call.collation())) {
        objects.add(call.object());
      }
    }
    return objects;
  }
}
