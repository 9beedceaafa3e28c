package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.ShellWord;
import java.util.Collection;

/// An obstacle to a migration, or something that its user should know.
///
/// @param blocking whether `start` refuses to run
public record Finding(boolean blocking, String object, String problem, String remedy) {
  private static final int LISTED_MAX = 10;

  static Finding error(String object, String problem, String remedy) {
    return new Finding(true, object, problem, remedy);
  }

  /// Returns an error that the user can accept by excluding its name.
  static Finding acceptable(String object, String problem, String remedy) {
    return error(
        object,
        problem,
        "%s, or accept the difference with --exclude %s.".formatted(remedy, ShellWord.of(object)));
  }

  /// Names the first of many objects, and counts the rest.
  static String list(Collection<String> names) {
    String first = String.join(", ", names.stream().limit(LISTED_MAX).toList());
    return names.size() > LISTED_MAX
        ? first + " and " + (names.size() - LISTED_MAX) + " more"
        : first;
  }

  static Finding warning(String object, String problem, String remedy) {
    return new Finding(false, object, problem, remedy);
  }
}
