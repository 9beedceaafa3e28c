package io.halcyon.cli.input;

/// Refuses text that Java has decoded lossily in the locale's encoding. Java replaces every
/// undecodable byte with U+FFFD, for example both bytes of `é` under `LC_ALL=C`.
public final class Arguments {
  private static final char REPLACEMENT = '\uFFFD';
  private static final String ADVICE =
      " is not valid in the locale's encoding; use UTF-8 and a UTF-8 locale (LC_ALL=C.UTF-8)";

  private Arguments() {}

  /// @throws IllegalArgumentException if some of an argument was lost in decoding
  public static void requireIntact(String[] arguments) {
    for (int i = 0; i < arguments.length; i++) {
      if (isDamaged(arguments[i])) {
        throw new IllegalArgumentException("argument " + (i + 1) + ADVICE);
      }
    }
  }

  /// Returns a line that was typed at a terminal.
  ///
  /// @throws IllegalArgumentException if some of it was lost in decoding
  public static String typed(String line) {
    if (isDamaged(line)) {
      throw new IllegalArgumentException("the typed text" + ADVICE);
    }
    return line;
  }

  private static boolean isDamaged(String text) {
    return text.indexOf(REPLACEMENT) >= 0;
  }
}
