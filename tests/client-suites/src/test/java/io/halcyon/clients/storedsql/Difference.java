package io.halcyon.clients.storedsql;

import static java.util.stream.Collectors.joining;

import java.util.List;

/// A statement that does not answer as in PostgreSQL after a script.
///
/// @param restoreErrors what the restore said, if there was one
record Difference(
    Route route,
    List<String> script,
    String probe,
    Answer expected,
    Answer actual,
    List<String> restoreErrors) {

  /// How the database that answered got its objects.
  enum Route {
    DIRECT("in Halcyon"),
    HALCYON_TO_POSTGRES("after a dump of Halcyon is restored in PostgreSQL"),
    POSTGRES_TO_HALCYON("after a dump of PostgreSQL is restored in Halcyon"),
    HALCYON_TO_HALCYON("after a dump of Halcyon is restored in Halcyon");

    private final String description;

    Route(String description) {
      this.description = description;
    }
  }

  /// Returns the probe and both answers as comments.
  String summary() {
    return "-- %s: %s\n--   expected: %s\n--   actual:   %s\n"
        .formatted(route.description, probe, expected, actual);
  }

  /// Returns a script for `psql` and an empty database.
  String reproduction() {
    return summary()
        + restoreErrors.stream()
            .limit(4)
            .map(error -> "--   restore:  " + error + "\n")
            .collect(joining())
        + "%s; %s;\n".formatted(Database.CREATE_ROLE, Database.SETTINGS)
        + script.stream().map(statement -> statement + ";\n").collect(joining())
        + (route == Route.DIRECT
            ? ""
            : "-- Dump and restore here, and repeat the SET of the first line.\n")
        + "begin; "
        + probe
        + (probe.endsWith(Database.GEXEC) ? "\n" : "; ")
        + "rollback;\n";
  }
}
