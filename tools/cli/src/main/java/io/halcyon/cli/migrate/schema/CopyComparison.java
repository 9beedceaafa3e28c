package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Compares a fresh copy of the schema with its source. Unlike {@link SchemaChanges} it has no
/// baseline, so it shows whatever the copy has lost or gained.
///
/// The texts of expressions are not compared: the copy was made from the source's own, and servers
/// print them differently.
public final class CopyComparison {
  private static final Pattern ARGUMENT_SCHEMA = Pattern.compile("(?<=[(, ])\\w+\\.");
  private static final Pattern INNER_PARENTHESES = Pattern.compile("\\([^()]*\\)");
  private static final Pattern LITERAL = Pattern.compile("'[^']*'");

  private static final Pattern BUILT_IN =
      Pattern.compile("(?:built-in \\w+|catalog|language) ([^(]+).*");
  private static final Pattern DUMPED_PRIVILEGES =
      Pattern.compile("(\\w+\\.|)[A-Z]+ \"?([^(\"]+).*");

  /// Halcyon has these catalogs, and no copy fills them.
  private static final Set<String> UNCOPIED_CATALOGS =
      Set.of("pg_seclabel", "pg_shseclabel", "pg_parameter_acl");

  private final Database source;
  private final Database copy;
  private final Catalog original;
  private final Catalog copied;
  private final Set<String> excluded = new HashSet<>();
  private final Predicate<String> ignored;

  /// @param excluded the labels of the objects that stay behind
  /// @param ignored tells by its name whether a definition and its parts need not be equal
  public CopyComparison(
      Database source, Database copy, Set<String> excluded, Predicate<String> ignored) {
    this.source = source;
    this.copy = copy;
    this.original = Catalog.read(source);
    this.copied = Catalog.read(copy);
    this.ignored = ignored;
    this.excluded.addAll(excluded);
    this.excluded.addAll(Table.excludedLabels(source, excluded));
    // The dump names functions and casts differently.
    for (String label : excluded) {
      this.excluded.add(ARGUMENT_SCHEMA.matcher(label).replaceAll("").replace("(*)", "()"));
      this.excluded.add(label.replaceFirst("^CAST \\((.*) AS (.*)\\)$", "$1 to $2"));
    }
  }

  /// Describes each difference, by the name with which the user can accept it.
  public Map<String, String> differences() {
    Map<String, String> differences = new TreeMap<>();
    compareDefinitions(differences);
    compareColumns(differences);
    compareCatalogs(differences);
    return differences;
  }

  private void compareDefinitions(Map<String, String> differences) {
    Map<String, Definition> all = new TreeMap<>(copied.definitions());
    all.putAll(original.definitions());
    all.forEach((name, any) -> {
      Definition left = original.get(name);
      Definition right = copied.get(name);
      if (!counts(any, all)) {
        return;
      }
      if (left == null) {
        if (!mayBeAdded(any)) {
          differences.put(name, "only Halcyon has it");
        }
      } else if (right == null) {
        if (!mayBeMissing(any)) {
          differences.put(
              name,
              any.kind().equals(Definition.DISABLED_TRIGGERS)
                  ? "the copy would enforce %s, which PostgreSQL does not until ENABLE TRIGGER ALL"
                      .formatted(any.text())
                  : "it is missing in Halcyon");
        }
      } else if (!outline(left).equals(outline(right))) {
        differences.put(name, "it" + SchemaChanges.describe(left.text(), right.text()));
      }
    });
  }

  /// An object that one side lacks stands for its parts.
  private boolean counts(Definition definition, Map<String, Definition> all) {
    if ((original.get(definition.parent()) == null) != (copied.get(definition.parent()) == null)
        || definition.kind().equals(Definition.PASSWORD)
        || definition.kind().equals(Definition.SERVER_DEFAULT)) {
      return false;
    }
    for (Definition each = definition; each != null; each = all.get(each.parent())) {
      // A role often has the name of a schema.
      String label = each.kind().equals(Definition.ROLE) ? each.name() : each.label();
      if (excluded.contains(label) || ignored.test(each.name())) {
        return false;
      }
    }
    return true;
  }

  /// Halcyon has the roles of other databases, the server's defaults as settings, the extensions
  /// whose objects are in use, and a schema `public` in every new database.
  private static boolean mayBeAdded(Definition definition) {
    return Set.of(Definition.ROLE, Definition.SETTING, "extension").contains(definition.kind())
        || definition.name().equals("schema public");
  }

  /// Halcyon refuses these when they are copied, and the check reports that.
  private boolean mayBeMissing(Definition definition) {
    String label = definition.label();
    return switch (definition.kind()) {
      case Definition.SETTING -> true;
      case Definition.MEMBERSHIP -> label.contains(" in pg_");
      case String kind when kind.startsWith("revocation from ") -> excludesPrivilegesOf(label);
      case String kind -> kind.startsWith("grant to ") && BUILT_IN.matcher(label).matches();
    };
  }

  /// Returns whether the user has excluded a built-in object's privileges by the dump's name for
  /// them, such as `pg_catalog.TABLE pg_cast`.
  private boolean excludesPrivilegesOf(String label) {
    String name = BUILT_IN.matcher(label).replaceFirst("$1");
    return excluded.stream()
        .map(DUMPED_PRIVILEGES::matcher)
        .anyMatch(each ->
            each.matches()
                && (name.equals(each.group(2)) || name.equals(each.group(1) + each.group(2))));
  }

  /// Returns a definition's text without its expressions, and without what is compared as a column.
  private String outline(Definition definition) {
    String text = original.unqualified(definition.text());
    return switch (definition.kind()) {
      case Definition.QUERY, Definition.SETTING, "schema" -> "";
      case "the" -> text.replaceFirst(", connection limit \\d+$", "");
      case "function" -> text.replaceFirst("(?s) CREATE OR REPLACE .*", "");
      case "column", "type" -> text.replaceFirst("(?s) default .*", " default");
      case "policy" -> text.replaceFirst("(?s) (using|check) .*", "");
      case "trigger" -> text.replaceFirst("(?s) WHEN \\(.*\\) EXECUTE ", " WHEN EXECUTE ");
      case "relation" ->
          text.replaceFirst("(?s)(partitioned by \\w+) \\(.*?\\)(?=, part of|$)", "$1")
              .replaceFirst("(?s)FOR VALUES (IN|FROM) .*", "$1");
      case "constraint" ->
          text.startsWith("CHECK ") ? "CHECK" : text.startsWith("EXCLUDE ") ? index(text) : text;
      case Definition.INDEX -> index(text);
      default -> text;
    };
  }

  /// Keeps the columns and their order. An index's method, operator classes and parameters only
  /// decide how fast it is.
  private static String index(String definition) {
    String text =
        LITERAL
            .matcher(definition.replaceFirst("(?s) WHERE .*", " WHERE"))
            .replaceAll("")
            .replaceFirst(" WITH \\(\\w+=[^()]*\\)", "")
            .replaceFirst(" USING \\w+ \\(", " [");
    String before;
    do {
      before = text;
      text = INNER_PARENTHESES.matcher(text.replace("INCLUDE (", "INCLUDE [")).replaceAll("#");
    } while (!text.equals(before));
    return text.replaceAll("[\\w.\"]*#", "#").replaceAll(" [\\w.]+_ops( #)?", "");
  }

  private void compareColumns(Map<String, String> differences) {
    Map<String, Map<String, String>> inCopy = CatalogColumns.read(copy);
    Set<String> objects = new HashSet<>();
    inCopy.values().forEach(values -> objects.addAll(values.keySet()));
    CatalogColumns.read(source)
        .forEach((column, values) -> {
          Map<String, String> others = inCopy.getOrDefault(column, Map.of());
          Map<String, String> differing = new TreeMap<>();
          values.forEach((object, value) -> {
            String other = others.get(object);
            boolean equal =
                other == null
                    ? inCopy.containsKey(column) || CatalogColumns.isNeutral(column, value)
                    : original.unqualified(value).equals(original.unqualified(other));
            if (!equal && objects.contains(object) && counts(object)) {
              differing.put(
                  object, SchemaChanges.describe(value, Objects.requireNonNullElse(other, "")));
            }
          });
          if (!differing.isEmpty()) {
            Map.Entry<String, String> first = differing.entrySet().iterator().next();
            String more =
                differing.size() == 1
                    ? ""
                    : "; likewise for %d more".formatted(differing.size() - 1);
            differences.put(
                column, "for %s it%s%s".formatted(first.getKey(), first.getValue(), more));
          }
        });
  }

  /// The index of a constraint has no definition of its own.
  private boolean counts(String object) {
    Definition definition = original.get(object);
    return definition == null
        ? object.startsWith("index ")
        : counts(definition, original.definitions());
  }

  /// Finds whole catalogs whose contents nothing copies, such as those of a later PostgreSQL.
  private void compareCatalogs(Map<String, String> differences) {
    String catalogs =
        "select relname from pg_class where relnamespace = 'pg_catalog'::regnamespace and relkind = 'r'";
    List<String> known = copy.texts(catalogs);
    for (String catalog :
        source.texts(
            catalogs + " and relname !~ '^pg_statistic' and has_table_privilege(oid, 'select')")) {
      if ((UNCOPIED_CATALOGS.contains(catalog) || !known.contains(catalog))
          && source.hasRows(
              "select 1 from %s limit 1".formatted(Sql.name("pg_catalog", catalog)))) {
        differences.put(catalog, "this catalog has rows, which Halcyon cannot keep");
      }
    }
  }
}
