package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Reads every column that a side's system catalogs have for the user's objects. The server lists
/// the columns, so a property counts unless it is named here as irrelevant, also one that a later
/// PostgreSQL adds. Stateless.
final class CatalogColumns {
  /// The rows of a catalog that describe the user's objects.
  ///
  /// @param object the expression for an object's {@linkplain Definition#name name}
  /// @param rest what follows `from <catalog> x`
  /// @param derived further expressions by name, for what the columns do not hold alike on both
  ///   sides
  private record Rows(String catalog, String object, String rest, Map<String, String> derived) {
    Rows(String catalog, String object, String rest) {
      this(catalog, object, rest, Map.of());
    }
  }

  private static final List<Rows> CATALOGS =
      List.of(
          new Rows(
              "pg_database",
              "'the database'",
              "where datname = current_database()",
              Map.of(
                  "builtin locale",
                  "case when to_jsonb(x) ->> 'datlocprovider' = 'b' then nullif(to_jsonb(x) ->> 'datlocale', 'C') end",
                  // A locale's name does not tell whether it has Turkish or full case mappings.
                  "case mapping",
                  """
                  upper('i') || case when length(upper(chr(
                    case when getdatabaseencoding() in ('UTF8', 'LATIN1') then 223 else 45 end))) > 1
                  then ', full' else ', simple' end
                  """)),
          new Rows(
              "pg_roles",
              "'role ' || rolname",
              "where rolname !~ '^pg_'",
              Map.of(
                  "administered roles",
                  """
                  case when rolcreaterole and not rolsuper then (
                    select string_agg(g.rolname, ', ' order by g.rolname::text collate "C") from pg_roles g
                    where g.rolname !~ '^pg_' and g.oid <> x.oid
                      and pg_has_role(x.oid, g.oid, 'member with admin option')) end
                  """)),
          new Rows(
              "pg_auth_members",
              "'membership of ' || pg_get_userbyid(member) || ' in ' || pg_get_userbyid(roleid)",
              ""),
          new Rows(
              "pg_namespace",
              "'schema ' || s.nspname",
              "join schemas s on s.oid = x.oid where s.oid not in"
                  + " (select objid from members where classid = 'pg_namespace'::regclass)",
              Map.of(
                  "owner",
                  """
                  pg_get_userbyid(case when pg_get_userbyid(x.nspowner) <> 'pg_database_owner' then x.nspowner
                    else (select datdba from pg_database where datname = current_database()) end)
                  """)),
          new Rows("pg_class", "r.name", "join relations r on r.oid = x.oid"),
          new Rows("pg_partitioned_table", "r.name", "join relations r on r.oid = partrelid"),
          new Rows("pg_inherits", "r.name", "join relations r on r.oid = inhrelid"),
          new Rows("pg_sequence", "'sequence ' || label", "join relations r on r.oid = seqrelid"),
          new Rows(
              "pg_attribute",
              "'column ' || label || '.' || x.attname",
              "join columns c on c.attrelid = x.attrelid and c.attnum = x.attnum"),
          new Rows(
              "pg_constraint",
              "'constraint ' || label || ' ' || conname",
              "join relations r on r.oid = conrelid",
              Map.of("no inherit", "(contype = 'c' and connoinherit)::text")),
          new Rows(
              "pg_constraint",
              "'constraint ' || label || ' ' || conname",
              "join types t on t.oid = contypid"),
          new Rows(
              "pg_index",
              "'index ' || nspname || '.' || i.relname",
              "join relations r on r.oid = indrelid join pg_class i on i.oid = indexrelid"),
          new Rows(
              "pg_trigger",
              "'trigger ' || label || ' ' || tgname",
              "join relations r on r.oid = tgrelid where not tgisinternal"),
          new Rows(
              "pg_policy",
              "'policy ' || label || ' ' || polname",
              "join relations r on r.oid = polrelid"),
          new Rows("pg_type", "'type ' || label", "join types t on t.oid = x.oid"),
          new Rows("pg_range", "'type ' || label", "join types t on t.oid = rngtypid"),
          new Rows(
              "pg_proc",
              "'function ' || label",
              "join functions f on f.oid = x.oid",
              Map.of(
                  "result",
                  "pg_get_function_result(x.oid)",
                  "settings",
                  "(select string_agg(n, ', ' order by n collate \"C\") from unnest(proconfig) s, lower(split_part(s, '=', 1)) n)",
                  "body",
                  "case when to_jsonb(x) ->> 'prosqlbody' is null then prosrc end")),
          new Rows(
              "pg_aggregate", "'function ' || label", "join functions f on f.oid = aggfnoid::oid"),
          new Rows(
              "pg_collation",
              "'collation ' || nspname || '.' || collname",
              "join schemas s on s.oid = collnamespace"),
          new Rows(
              "pg_operator",
              "'operator ' || nspname || '.' || oprname",
              "join schemas s on s.oid = oprnamespace"));

  private static final Pattern IRRELEVANT =
      Pattern.compile(
          String.join(
              "|",
              // What the definitions and the derived expressions compare.
              "rol(password|validuntil|config|createrole|createdb|replication|bypassrls)",
              "\\w+acl|(admin|inherit|set)_option|reloptions|typdefault",
              "datname|dat(locprovider|collate|ctype|iculocale|locale)|coll(collate|ctype|iculocale|locale)",
              "oid|connoinherit|prosrc|proconfig",
              // What follows from an object's kind or from its base type.
              "reltype|typ(array|category|ispreferred|delim|subscript|input|output|receive|send|modin|modout)",
              // Positions, which dropped columns shift.
              "attnum|relnatts|con(f?key|fdelsetcols)|indkey|partattrs|tgattr",
              // Storage, statistics and the planner's hints.
              "rel(am|filenode|tablespace|pages|tuples|allvisible|allfrozen|toastrelid|frozenxid|minmxid)",
              "att(stattarget|storage|compression|options|len|byval|align|cacheoff|ndims|hasmissing|missingval)",
              "typ(len|byval|align|storage|ndims|analyze)|ind(isclustered|checkxmin)|pro(cost|rows|parallel)",
              "dat(lastsysoid|frozenxid|minmxid|tablespace|collversion)|(coll)?encoding|collversion",
              // Flags that PostgreSQL clears lazily, and that a migration's own objects set.
              "relhas(index|rules|triggers|subclass)|relispopulated|dathasloginevt"));

  /// Types whose values differ between servers, so that only their presence is compared.
  private static final Set<String> OPAQUE =
      Set.of("oid", "regproc", "oidvector", "_oid", "pg_node_tree");

  /// The values with which a column that Halcyon lacks says nothing, where they are not empty.
  private static final Map<String, String> NEUTRAL = Map.of("pg_constraint.conenforced", "true");

  private static final Set<String> EMPTY = Set.of("", "false", "0");

  private CatalogColumns() {}

  /// Returns the values by qualified column, such as `pg_class.relkind`, and then by object.
  static Map<String, Map<String, String>> read(Database database) {
    Map<String, Map<String, String>> values = new TreeMap<>();
    for (Rows rows : CATALOGS) {
      Map<String, String> expressions = expressions(database, rows);
      List<String> columns = new ArrayList<>(expressions.keySet());
      String query =
          "%s select %s, %s from %s x %s"
              .formatted(
                  CatalogQueries.RELATIONS,
                  rows.object(),
                  String.join(", ", expressions.values()),
                  rows.catalog(),
                  rows.rest());
      for (Fields row : database.query(query)) {
        for (int i = 0; i < columns.size(); i++) {
          // Overloaded operators share a name, so one of their values stands for all.
          values
              .computeIfAbsent(rows.catalog() + "." + columns.get(i), _ -> new HashMap<>())
              .merge(row.text(0), row.text(i + 1), (a, b) -> a.compareTo(b) >= 0 ? a : b);
        }
      }
    }
    return values;
  }

  private static Map<String, String> expressions(Database database, Rows rows) {
    Map<String, String> expressions = new LinkedHashMap<>(rows.derived());
    String query =
        "select attname, typname from pg_attribute join pg_type t on t.oid = atttypid"
            + " where attrelid = 'pg_catalog.%s'::regclass and attnum > 0"
                .formatted(rows.catalog());
    for (Fields column : database.query(query)) {
      String name = column.text(0);
      if (!IRRELEVANT.matcher(name).matches()) {
        String text = "x.%s::text".formatted(Sql.name(name));
        expressions.put(
            name,
            OPAQUE.contains(column.text(1))
                ? "case when %s !~ '^[-0 ]*$' then 'set' end".formatted(text)
                : text);
      }
    }
    return expressions;
  }

  /// Returns whether a server without this column behaves as one with this value.
  static boolean isNeutral(String column, String value) {
    return NEUTRAL.containsKey(column) ? NEUTRAL.get(column).equals(value) : EMPTY.contains(value);
  }
}
