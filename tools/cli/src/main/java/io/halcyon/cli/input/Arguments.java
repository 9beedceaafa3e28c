package io.halcyon.cli.input;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/// Detects and repairs text that Java has decoded lossily in the locale's encoding. Java replaces
/// every undecodable byte with U+FFFD, for example both bytes of `é` under `LC_ALL=C`.
public final class Arguments {
  private static final char REPLACEMENT = '\uFFFD';
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
  private static final String ADVICE =
      " is not valid in the locale's encoding; use UTF-8 and a UTF-8 locale (LC_ALL=C.UTF-8)";

  private Arguments() {}

  /// Returns the process's arguments. Damaged arguments are decoded again as UTF-8 if the operating
  /// system provides their raw bytes.
  ///
  /// @throws IllegalArgumentException if an argument cannot be restored
  public static String[] restored(String[] decoded) throws IOException {
    if (Arrays.stream(decoded).noneMatch(Arguments::isDamaged)) {
      return decoded;
    }
    boolean known = Files.isReadable(COMMAND_LINE);
    return restored(decoded, known ? Files.readAllBytes(COMMAND_LINE) : new byte[0]);
  }

  /// @param commandLine the JVM's own arguments and the program's, each ended by a zero byte
  static String[] restored(String[] decoded, byte[] commandLine) {
    List<String> raw =
        List.of(new String(commandLine, StandardCharsets.ISO_8859_1).split("\0", -1));
    int first = raw.size() - 1 - decoded.length;
    String[] restored = decoded.clone();
    for (int i = 0; i < decoded.length; i++) {
      if (!isDamaged(decoded[i])) {
        continue;
      }
      String problem = "argument " + (i + 1) + ADVICE;
      if (first < 0 || !ascii(raw.get(first + i)).equals(ascii(decoded[i]))) {
        throw new IllegalArgumentException(problem);
      }
      try {
        byte[] bytes = raw.get(first + i).getBytes(StandardCharsets.ISO_8859_1);
        restored[i] = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      } catch (CharacterCodingException e) {
        throw new IllegalArgumentException(problem, e);
      }
    }
    return restored;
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

  private static String ascii(String text) {
    return text.replaceAll("\\P{ASCII}", "");
  }
}
