package io.halcyon.sql.answer;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A line of a resource in `arguments`: a pattern, a colon and a text.
record ArgumentRule(Pattern pattern, String text) {
  static List<ArgumentRule> read(String name) {
    return resource(name)
        .lines()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .map(line -> line.split(": ", 2))
        .map(parts -> new ArgumentRule(Pattern.compile(parts[0]), parts[1]))
        .toList();
  }

  static String resource(String name) {
    try (InputStream in = ArgumentRule.class.getResourceAsStream("/arguments/" + name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  boolean matches(String subject) {
    return pattern.matcher(subject).matches();
  }

  /// Returns whether it matches an argument or its type, as `samples.txt` describes.
  boolean matches(BuiltInCall call, int index) {
    String type = call.types().get(index).name();
    String first = call.name() + " " + (index + 1);
    String last = call.name() + " " + (index - call.types().size());
    return Stream.of(type, first, last, first + " " + type, last + " " + type)
        .anyMatch(this::matches);
  }
}
