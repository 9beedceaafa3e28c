package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The definitions of one side: its schema, privileges, roles and settings.
///
/// @param definitions by name
/// @param extensionSchemas the schemas that hold extensions, as written in statements
public record Catalog(Map<String, Definition> definitions, List<String> extensionSchemas) {
  static final String OWN_PREFIX = "halcyon_migration_";

  /// Reads passwords and configuration files only where the session may.
  public static Catalog read(Database database) {
    List<Definition> all = new ArrayList<>();
    for (Fields row : database.query(CatalogQueries.OWNED)) {
      Definition object = definition(row);
      all.add(object);
      all.addAll(Privileges.of(object, row.text(4), row.text(5), row.text(6)));
    }
    List<String> queries =
        new ArrayList<>(List.of(CatalogQueries.PARTS, CatalogQueries.OTHERS, CatalogQueries.ROLES));
    if (database.side() == Side.TARGET || mayRead(database, "pg_authid")) {
      queries.add(CatalogQueries.PASSWORDS);
    }
    if (database.side() == Side.SOURCE) {
      queries.add(CatalogQueries.BUILT_IN_PRIVILEGES);
      boolean files =
          mayRead(database, "pg_file_settings")
              && database
                  .row("select has_function_privilege('pg_show_all_file_settings()', 'execute')")
                  .flag(0);
      queries.add(
          CatalogQueries.SERVER_DEFAULTS.formatted(
              files ? "pg_file_settings" : CatalogQueries.NO_FILES));
    }
    queries.forEach(query -> database.query(query).forEach(row -> all.add(definition(row))));
    all.addAll(settings(database));
    return of(
        all,
        database.texts(
            "select distinct extnamespace::regnamespace::text from pg_extension"
                + " where extnamespace <> 'pg_catalog'::regnamespace"));
  }

  /// Names the source's grants on the information schema, which a dump omits.
  public static List<String> undumpedGrants(Database source) {
    return source.query(CatalogQueries.BUILT_IN_PRIVILEGES).stream()
        .map(row -> definition(row).name())
        .filter(name -> name.matches("grant to .* information_schema\\b.*"))
        .toList();
  }

  private static boolean mayRead(Database database, String catalog) {
    return database.row("select has_table_privilege('%s', 'select')".formatted(catalog)).flag(0);
  }

  /// Joins the definitions that share a name, as overloaded operators do.
  static Catalog of(List<Definition> all, List<String> extensionSchemas) {
    Map<String, Definition> definitions = new TreeMap<>();
    all.stream()
        .sorted((a, b) -> a.text().compareTo(b.text()))
        .forEach(each ->
            definitions.merge(
                each.name(),
                each,
                (a, b) ->
                    new Definition(a.kind(), a.label(), a.parent(), a.text() + "; " + b.text())));
    return new Catalog(definitions, extensionSchemas);
  }

  private static Definition definition(Fields row) {
    return new Definition(row.text(0), row.text(1), row.text(2), row.text(3));
  }

  private static List<Definition> settings(Database database) {
    Map<String, Definition> settings = new TreeMap<>();
    for (Fields row : database.query(CatalogQueries.SETTINGS)) {
      String role = row.text(0);
      String[] assignment = row.text(1).split("=", 2);
      String name = assignment[0].toLowerCase(Locale.ROOT);
      Definition setting =
          role.isEmpty()
              ? new Definition(Definition.SETTING, name, "", assignment[1])
              : new Definition(
                  Definition.SETTING, name + " of " + role, "role " + role, assignment[1]);
      settings.put(setting.name(), setting);
    }
    return List.copyOf(settings.values());
  }

  public @Nullable Definition get(String name) {
    return definitions.get(name);
  }

  /// Removes the schemas of this side's extensions from a text. Halcyon has their objects in
  /// `pg_catalog`, and prints them without a schema.
  String unqualified(String text) {
    String result = text;
    for (String schema : extensionSchemas) {
      if (result.contains(schema + ".")) {
        result = result.replaceAll("(?<![\\w.])" + Pattern.quote(schema + "."), "");
      }
    }
    return result;
  }

  /// Returns a digest of each definition, by its name.
  public Map<String, String> digests() {
    Map<String, String> digests = new TreeMap<>();
    definitions.forEach((name, definition) -> digests.put(name, definition.digest()));
    return digests;
  }

  /// Returns the digests without the attributes, memberships and settings of these roles.
  public Map<String, String> digestsWithout(Set<String> roles) {
    Map<String, String> digests = digests();
    for (Definition each : definitions.values()) {
      String role =
          switch (each.kind()) {
            case Definition.ROLE -> each.label();
            case Definition.MEMBERSHIP, Definition.SETTING ->
                each.parent().replaceFirst("^role ", "");
            default -> "";
          };
      if (roles.contains(role)) {
        digests.remove(each.name());
      }
    }
    return digests;
  }

  /// Returns the digests of the passwords.
  public Map<String, String> passwordDigests() {
    Map<String, String> digests = digests();
    digests.keySet().removeIf(name -> !name.startsWith(Definition.PASSWORD));
    return digests;
  }
}
