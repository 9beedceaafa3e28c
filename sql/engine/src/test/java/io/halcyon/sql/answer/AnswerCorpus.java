package io.halcyon.sql.answer;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// Statements with the answers of a PostgreSQL 15, by family. All are written or generated for this
/// repository.
///
/// A file holds entries: `>` and the statement, then its answer, of which `:` are the columns, `=`
/// a row, `!` an error, its detail and its hint. `# zone Z` sets the time zone for what follows,
/// other `#` lines are remarks. Tabs, line ends and backslashes are escaped; `\N` is NULL.
public final class AnswerCorpus {
  /// Model-written or generated from templates, by family.
  public static final List<String> FAMILIES =
      List.of(
          "boolean",
          "integer",
          "numeric",
          "float",
          "text",
          "cast",
          "datetime",
          "interval",
          "conditional",
          "array",
          "json",
          "regex",
          "aggregate",
          "window",
          "grouping",
          "query",
          "resolution",
          "format",
          "network",
          "misc");

  /// Operators and functions with boundary values of all types, made by `AnswerGenerator`.
  public static final List<String> GENERATED = List.of("generated");

  /// Sessions whose statements go on from each other, from an empty database to an empty one.
  public static final List<String> SESSIONS =
      List.of(
          "user-operators",
          "stored-forms",
          "stored-ids",
          "search-configurations",
          "samples",
          "actions",
          "cascade-triggers",
          "changed-settings",
          "row-overloads",
          "lookalikes",
          "catalogs",
          "vector",
          "references",
          "ranges",
          "exclusions",
          "upsert-predicates",
          "materialized",
          "owners-code",
          "inquiries",
          "domain",
          "temporary",
          "temporary-views",
          "temporary-functions",
          "row-identifiers",
          "redundant-updates",
          "extension-users",
          "exact-drops",
          "null-guards",
          "long-paths",
          "tpch",
          "migration",
          "parts",
          "keys",
          "included-keys",
          "owners",
          "views",
          "extensions",
          "rewrites",
          "blocks",
          "diagnostics",
          "routines",
          "user-aggregates",
          "portals",
          "documents",
          "instead",
          "polymorphic",
          "renames",
          "dependent-renames",
          "dependent-drops",
          "rename-captures",
          "triggers",
          "procedures",
          "midway",
          "mentions",
          "impostors",
          "namesakes",
          "scopes",
          "search-and-cycle",
          "volatile",
          "overloads",
          "calls",
          "hidden-rows",
          "edges",
          "dependants",
          "prepared",
          "meanings",
          "inputs",
          "privileges",
          "column-privileges",
          "grant-options",
          "type-privileges",
          "built-in-privileges",
          "admin-options",
          "predefined-roles",
          "guards",
          "correlations",
          "bodies",
          "bound-bodies",
          "definitions",
          "inverted",
          "acting",
          "policies",
          "publications",
          "scalars",
          "through",
          "partitions",
          "shared",
          "deferred",
          "migrations",
          "composite",
          "composite-columns",
          "nested-types",
          "user-ranges",
          "rows",
          "row-uses",
          "row-versions",
          "arrays",
          "volatility",
          "dumps",
          "sealed",
          "transitions",
          "search-triggers",
          "search",
          "citext",
          "collations",
          "ascii-collations",
          "unusual-statements",
          "grouping-levels",
          "collation-derivation",
          "hstore",
          "ltree",
          "intarray",
          "cube",
          "text-extensions",
          "cursors",
          "posix-zones",
          "session-status",
          "trigger-versions",
          "system-names",
          "boundaries",
          "index-definitions",
          "failed-statements",
          "plpgsql-checks",
          "settings",
          "unchecked",
          "introspection",
          "lateral-guards",
          "retyped-indexes",
          "extension-namesakes",
          "column-types",
          "domain-checks",
          "domain-assignments",
          "domain-members",
          "schema-usage",
          "dumped-attributes",
          "function-visibility",
          "browsing");

  private AnswerCorpus() {}

  /// A statement with its answer.
  ///
  /// @param zone the session's time zone
  /// @param answer the lines of the answer
  public record Entry(String zone, String sql, List<String> answer) {}

  public static List<Entry> read(String family) {
    return parse(lines(family));
  }

  private static List<String> lines(String family) {
    return resource("/answers/" + family + ".txt").lines().toList();
  }

  static String resource(String path) {
    try (InputStream in = AnswerCorpus.class.getResourceAsStream(path)) {
      byte[] bytes = Objects.requireNonNull(in, path).readAllBytes();
      return new String(bytes, StandardCharsets.UTF_8);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /// Returns the statements whose answers differ from PostgreSQL's. The file has a reason, a tab
  /// and the statement in each line.
  public static Set<String> differences() {
    return lines("differences").stream()
        .filter(line -> !line.startsWith("#") && line.contains("\t"))
        .map(line -> Answer.unescaped(line.substring(line.indexOf('\t') + 1)))
        .collect(Collectors.toSet());
  }

  public static List<Entry> parse(List<String> lines) {
    List<Entry> entries = new ArrayList<>();
    String zone = "UTC";
    String sql = "";
    List<String> answer = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith("# zone ")) {
        zone = line.substring(7);
      } else if (line.startsWith("> ")) {
        sql = Answer.unescaped(line.substring(2));
        answer = new ArrayList<>();
        entries.add(new Entry(zone, sql, answer));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        answer.add(line);
      }
    }
    return entries;
  }
}
