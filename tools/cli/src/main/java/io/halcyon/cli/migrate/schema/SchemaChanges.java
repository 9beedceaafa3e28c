package io.halcyon.cli.migrate.schema;

import static java.util.stream.Collectors.toMap;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Detects DDL, which logical replication does not carry. Stateless.
public final class SchemaChanges {
  /// A relation's OID counts, because one that was created again has left the publication.
  private static final String DEFINITIONS =
      """
      with schemas as (select oid, nspname, nspowner, nspacl from pg_namespace n where %s),
      relations as (
        select c.oid, c.relkind, c.relpersistence, c.relreplident, c.relrowsecurity, c.relowner,
               c.relforcerowsecurity, c.relacl, c.relpartbound, nspname || '.' || relname as label
        from pg_class c join schemas n on n.oid = c.relnamespace
        where c.relkind in ('r', 'p', 'v', 'm', 'S', 'f', 'c')),
      objects (name, definition) as (
        select 'schema ' || nspname, row(nspowner, nspacl)::text from schemas
        union all
        select 'relation ' || label, row(oid, relpersistence, relreplident, relrowsecurity,
          relforcerowsecurity, relowner, relacl, pg_get_expr(relpartbound, oid))::text
        from relations
        union all
        select 'column ' || label || '.' || attname, row(atttypid, atttypmod, attnotnull,
          attidentity, attgenerated, attcollation, attacl, pg_get_expr(adbin, adrelid))::text
        from relations c join pg_attribute a on attrelid = c.oid
          left join pg_attrdef on adrelid = attrelid and adnum = attnum
        where attnum > 0 and not attisdropped
        union all
        select 'constraint ' || conname || ' of ' || coalesce(label, contypid::regtype::text),
          pg_get_constraintdef(k.oid)
        from pg_constraint k join schemas n on n.oid = connamespace
          left join relations c on c.oid = conrelid
        union all
        select 'index ' || indexrelid::regclass::text, pg_get_indexdef(indexrelid) || indisreplident
        from pg_index join relations c on c.oid = indrelid where indisvalid
        union all
        select 'definition of ' || label, pg_get_ruledef(r.oid)
        from pg_rewrite r join relations c on c.oid = ev_class
        union all
        select 'trigger ' || tgname || ' of ' || label, pg_get_triggerdef(t.oid) || tgenabled::text
        from pg_trigger t join relations c on c.oid = tgrelid
        where not tgisinternal and tgname <> 'halcyon_migration_fence'
        union all
        select 'policy ' || polname || ' of ' || label, row(polcmd, polpermissive, polroles,
          pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid))::text
        from pg_policy join relations c on c.oid = polrelid
        union all
        select 'sequence ' || label, s::text from pg_sequence s join relations c on c.oid = seqrelid
        union all
        select 'function ' || p.oid::regprocedure::text, row(proowner, proacl,
          case when prokind <> 'a' then pg_get_functiondef(p.oid) end)::text
        from pg_proc p join schemas n on n.oid = pronamespace
        union all
        select 'type ' || t.oid::regtype::text, row(typbasetype, typnotnull, typdefault,
          array(select enumlabel from pg_enum where enumtypid = t.oid order by enumsortorder))::text
        from pg_type t join schemas n on n.oid = typnamespace where typtype in ('e', 'd', 'r')
        union all
        select 'ACL of type ' || t.oid::regtype::text, typacl::text
        from pg_type t join schemas n on n.oid = typnamespace where typacl is not null
        union all
        select 'extension ' || extname, extversion from pg_extension
        union all
        select 'large objects', '' where exists (select from pg_largeobject_metadata))
      select name, md5(string_agg(coalesce(definition, ''), ' ' order by definition))
      from objects group by name
      """
          .formatted(Sql.USER_SCHEMA);

  private SchemaChanges() {}

  /// Returns a digest of each definition in the source, by the object's name.
  public static Map<String, String> digests(Database source) {
    return source.query(DEFINITIONS).stream()
        .collect(toMap(row -> row.text(0), row -> row.text(1)));
  }

  /// Describes what was created, altered or dropped between two sets of digests.
  public static List<String> between(Map<String, String> before, Map<String, String> now) {
    Map<String, String> changes = new TreeMap<>();
    now.forEach((name, digest) -> {
      if (!digest.equals(before.get(name))) {
        changes.put(name, before.containsKey(name) ? "altered" : "created");
      }
    });
    before.keySet().stream()
        .filter(name -> !now.containsKey(name))
        .forEach(name -> changes.put(name, "dropped"));
    return changes.entrySet().stream().map(e -> e.getKey() + " was " + e.getValue()).toList();
  }

  /// Describes the tables and columns that only one side has, or whose types differ.
  public static List<String> differences(List<Table> source, List<Table> target) {
    Map<String, String> left = structure(source);
    Map<String, String> right = structure(target);
    List<String> differences = new ArrayList<>();
    left.forEach((name, type) -> {
      String other = right.get(name);
      if (other == null) {
        differences.add(name + " is missing in Halcyon");
      } else if (!other.equals(type)) {
        differences.add("%s is %s in PostgreSQL and %s in Halcyon".formatted(name, type, other));
      }
    });
    right.keySet().stream()
        .filter(name -> !left.containsKey(name))
        .forEach(name -> differences.add(name + " is missing in PostgreSQL"));
    return differences;
  }

  /// Types lose their schema, because Halcyon lists those of extensions in `pg_catalog`.
  private static Map<String, String> structure(List<Table> tables) {
    Map<String, String> structure = new TreeMap<>();
    for (Table table : tables) {
      structure.put("table " + table.label(), table.partitioned() ? "partitioned" : "plain");
      for (Table.Column column : table.columns()) {
        structure.put(
            "column " + table.label() + "." + column.name(),
            column.type().replaceFirst("^(\"[^\"]*\"|\\w+)\\.", ""));
      }
    }
    return structure;
  }
}
