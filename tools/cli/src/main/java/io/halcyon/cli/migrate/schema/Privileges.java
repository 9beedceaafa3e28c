package io.halcyon.cli.migrate.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Turns an object's access control list into a definition for each grantee, so that lists with the
/// same effect are equal. Grantors are left out, and so is `MAINTAIN`, which Halcyon lacks.
/// Stateless.
final class Privileges {
  private static final String ROLE = "(?:\"(?:[^\"]|\"\")*+\"|[^=/\\s\"]*+)";
  private static final Pattern ITEM = Pattern.compile("(" + ROLE + ")=([a-zA-Z*]*)/" + ROLE);
  private static final Pattern LETTER = Pattern.compile("[a-ln-zA-Z]\\*?");

  /// What the owner and `PUBLIC` may do while a list is null, by the letters of `acldefault`.
  private static final Map<String, List<String>> DEFAULTS =
      Map.of(
          "r", List.of("arwdDxt", ""),
          "s", List.of("rwU", ""),
          "n", List.of("UC", ""),
          "d", List.of("CTc", "Tc"),
          "f", List.of("X", "X"),
          "T", List.of("U", "U"));

  private Privileges() {}

  /// Returns the owner's privileges only if it has given up some.
  ///
  /// @param type a letter of `acldefault`; any other text for a list without defaults
  /// @param items the list's items with spaces between, or `default`
  static List<Definition> of(Definition object, String type, String owner, String items) {
    List<String> defaults = DEFAULTS.getOrDefault(type, List.of("", ""));
    Map<String, Set<String>> granted = new TreeMap<>();
    if (items.equals("default")) {
      grant(granted, owner, defaults.get(0));
      grant(granted, "", defaults.get(1));
    } else {
      ITEM.matcher(items)
          .results()
          .forEach(item -> grant(granted, unquote(item.group(1)), item.group(2)));
    }
    granted.values().removeIf(Set::isEmpty);
    if (!defaults.get(0).isEmpty()) {
      Set<String> own = granted.computeIfAbsent(owner, _ -> new TreeSet<>());
      if (own.containsAll(letters(defaults.get(0)))) {
        granted.remove(owner);
      }
    }
    List<Definition> definitions = new ArrayList<>();
    granted.forEach((role, letters) -> {
      if (!role.startsWith(Catalog.OWN_PREFIX)) {
        definitions.add(
            new Definition(
                "grant to " + (role.isEmpty() ? "PUBLIC" : role) + " on",
                object.name(),
                object.name(),
                String.join("", letters)));
      }
    });
    return definitions;
  }

  private static void grant(Map<String, Set<String>> granted, String role, String letters) {
    granted.computeIfAbsent(role, _ -> new TreeSet<>()).addAll(letters(letters));
  }

  private static List<String> letters(String text) {
    return LETTER.matcher(text).results().map(letter -> letter.group()).toList();
  }

  private static String unquote(String role) {
    return role.startsWith("\"")
        ? role.substring(1, role.length() - 1).replace("\"\"", "\"")
        : role;
  }
}
