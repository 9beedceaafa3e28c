package io.halcyon.cli.migrate.check;

/// An obstacle to a migration, or something that its user should know.
///
/// @param blocking whether `start` refuses to run
public record Finding(boolean blocking, String object, String problem, String remedy) {
  static Finding error(String object, String problem, String remedy) {
    return new Finding(true, object, problem, remedy);
  }

  static Finding warning(String object, String problem, String remedy) {
    return new Finding(false, object, problem, remedy);
  }
}
