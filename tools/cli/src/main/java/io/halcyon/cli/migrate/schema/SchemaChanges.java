package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Table;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Compares the catalogs of both sides, because logical replication carries no DDL.
///
/// Each definition must be equal on both sides, or else unchanged on both since the baseline. The
/// baseline covers what the user has accepted, and the spellings of a copy that has passed its
/// {@link CopyComparison}.
///
/// @param excluded the labels of the objects that stay behind, whose parts do not count either
public record SchemaChanges(Snapshot source, Snapshot target, Set<String> excluded) {
  private static final Pattern OWNER = Pattern.compile("((?:kind \\w,? )?owner) (\\w+)(?=,|$| )");
  private static final int SHOWN_CHARS_MAX = 120;

  /// A side's catalog, and the digests of its baseline.
  public record Snapshot(Catalog catalog, Map<String, String> baseline) {
    /// Returns whether the baseline is of the whole catalog.
    public boolean hasBaseline() {
      return baseline.containsKey("the database");
    }

    public boolean hasChanged(String name) {
      Definition now = catalog.get(name);
      return !Objects.equals(now == null ? null : now.digest(), baseline.get(name));
    }
  }

  /// Describes each difference by the definition's name. An object that one side lacks stands for
  /// its parts.
  ///
  /// @param writer the side whose passwords are current
  /// @param copiedPasswords the roles whose SCRAM passwords the next switchover copies
  /// @param reprinted tells whether Halcyon would print the source's definition as it does its own
  public Map<String, String> differences(
      Side writer, Set<String> copiedPasswords, BiPredicate<Definition, Definition> reprinted) {
    Map<String, Definition> all = new TreeMap<>(target.catalog().definitions());
    all.putAll(source.catalog().definitions());
    Map<String, String> differences = new TreeMap<>();
    all.forEach((name, any) -> {
      if ((!source.hasChanged(name) && !target.hasChanged(name)) || !counts(any, all)) {
        return;
      }
      Definition left = source.catalog().get(name);
      Definition right = target.catalog().get(name);
      if (any.kind().equals(Definition.PASSWORD)) {
        if (left != null && right != null && isStale(left, right, writer, copiedPasswords)) {
          differences.put(name, name + " has changed only in " + writer.product());
        }
      } else if (any.kind().equals(Definition.SERVER_DEFAULT)) {
        if (source.baseline().containsKey(name) && !isCarriedOver(any)) {
          differences.put(name, "%s has changed to [%s] in PostgreSQL".formatted(name, any.text()));
        }
      } else if (left == null || right == null) {
        if (right == null || mattersInSource(right)) {
          Side lacking = left == null ? Side.SOURCE : Side.TARGET;
          differences.put(name, name + " is missing in " + lacking.product());
        }
      } else if (!agree(left, right, reprinted)) {
        differences.put(name, name + describe(left.text(), right.text()));
      }
    });
    return differences;
  }

  private boolean counts(Definition definition, Map<String, Definition> all) {
    String parent = definition.parent();
    if ((source.catalog().get(parent) == null) != (target.catalog().get(parent) == null)) {
      return false;
    }
    for (Definition each = definition; each != null; each = all.get(each.parent())) {
      // A role often has the name of a schema.
      boolean ofRole =
          each.kind().equals(Definition.ROLE) || each.kind().equals(Definition.PASSWORD);
      if (excluded.contains(ofRole ? each.name() : each.label())) {
        return false;
      }
    }
    return true;
  }

  /// Halcyon may have more plain indexes, the roles of its other databases, and the defaults of
  /// PostgreSQL's server as settings.
  private boolean mattersInSource(Definition onlyInTarget) {
    return switch (onlyInTarget.kind()) {
      // Halcyon lists it as soon as it stores a hash index as an inverted one.
      case "extension" -> !onlyInTarget.label().equals("btree_gin");
      case Definition.INDEX -> onlyInTarget.text().startsWith("CREATE UNIQUE");
      case Definition.SETTING -> {
        Definition server =
            source.catalog().get(Definition.SERVER_DEFAULT + " " + onlyInTarget.label());
        yield server == null
            || (source.baseline().containsKey(server.name()) && !isCarriedOver(server));
      }
      case Definition.ROLE ->
          source.baseline().containsKey(onlyInTarget.name())
              || source.baseline().containsKey(Definition.PASSWORD + " " + onlyInTarget.label())
              || isMemberOfSourceRole(onlyInTarget);
      default -> true;
    };
  }

  private boolean isCarriedOver(Definition serverDefault) {
    String setting = Definition.SETTING + " " + serverDefault.label();
    Definition copy = target.catalog().get(setting);
    return source.catalog().get(setting) != null
        || (copy != null && copy.text().equalsIgnoreCase(serverDefault.text()));
  }

  private boolean isMemberOfSourceRole(Definition role) {
    String prefix = role.label() + " in ";
    return target.catalog().definitions().values().stream()
        .filter(each -> each.kind().equals(Definition.MEMBERSHIP))
        .filter(each -> each.parent().equals(role.name()))
        .anyMatch(each ->
            source.catalog().get("role " + each.label().substring(prefix.length())) != null);
  }

  /// Equal passwords have different salts, so only a change on one side shows a difference.
  private boolean isStale(Definition left, Definition right, Side writer, Set<String> copied) {
    String current = (writer == Side.SOURCE ? left : right).text();
    if (!(writer == Side.SOURCE ? source : target).baseline().containsKey(left.name())) {
      return writer == Side.SOURCE
          && current.isEmpty()
          && !right.text().isEmpty()
          && copied.contains(left.label());
    }
    if (left.text().equals(right.text())
        || !(writer == Side.SOURCE ? source : target).hasChanged(left.name())
        || (writer == Side.SOURCE
            && copied.contains(left.label())
            && current.startsWith("SCRAM"))) {
      return false;
    }
    return left.text().isEmpty()
        || right.text().isEmpty()
        || !(writer == Side.SOURCE ? target : source).hasChanged(left.name());
  }

  private boolean agree(
      Definition left, Definition right, BiPredicate<Definition, Definition> reprinted) {
    Catalog original = source.catalog();
    if (original
        .unqualified(anySuperuser(left, source))
        .equals(original.unqualified(anySuperuser(right, target)))) {
      return true;
    }
    return switch (left.kind()) {
      // A column that one side lacks is a difference of its own.
      case Definition.COLUMN_ORDER -> !names(left.text()).equals(names(right.text()));
      case Definition.SETTING -> DatabaseProperties.areEqualLists(left, right);
      default -> reprinted.test(left, right);
    };
  }

  /// DDL that each side's superuser has run leaves different owners with the same privileges.
  private static String anySuperuser(Definition definition, Snapshot side) {
    Matcher owner = OWNER.matcher(definition.text());
    Definition role = owner.lookingAt() ? side.catalog().get("role " + owner.group(2)) : null;
    return role != null && role.text().contains("SUPERUSER")
        ? owner.replaceFirst("$1")
        : definition.text();
  }

  private static Set<String> names(String list) {
    return new TreeSet<>(List.of(list.split(", ")));
  }

  /// Describes the tables and columns that only one side has. The stream cannot carry those, so no
  /// baseline excuses them.
  public static List<String> ofColumns(List<Table> source, List<Table> target) {
    Set<String> left = columns(source);
    Set<String> right = columns(target);
    return Stream.concat(
            left.stream()
                .filter(name -> !right.contains(name))
                .map(name -> name + " is missing in Halcyon"),
            right.stream()
                .filter(name -> !left.contains(name))
                .map(name -> name + " is missing in PostgreSQL"))
        .toList();
  }

  private static Set<String> columns(List<Table> tables) {
    Set<String> names = new TreeSet<>();
    for (Table table : tables) {
      names.add("table " + table.label());
      table.columns().forEach(column -> names.add("column " + table.label() + "." + column.name()));
    }
    return names;
  }

  static String describe(String left, String right) {
    return isShort(left) && isShort(right)
        ? " is [%s] in PostgreSQL and [%s] in Halcyon".formatted(left, right)
        : " differs";
  }

  private static boolean isShort(String text) {
    return text.length() <= SHOWN_CHARS_MAX && !text.contains("\n");
  }
}
