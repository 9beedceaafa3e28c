package io.halcyon.cli.migrate.database;

/// Quotes names in the options that messages suggest, so that a user can paste them. Stateless.
public final class ShellWord {
  private ShellWord() {}

  public static String of(String text) {
    return text.matches("[\\w.,=-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
