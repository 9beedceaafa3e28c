package io.halcyon.sql.random;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The lines of `random/templates.txt`, which says what they mean.
final class Templates {
  static final List<String> TYPES =
      List.of(
          "bool",
          "int2",
          "int4",
          "int8",
          "numeric",
          "float8",
          "text",
          "varchar",
          "bpchar",
          "date",
          "timestamp",
          "timestamptz",
          "interval",
          "uuid",
          "jsonb",
          "int4[]",
          "text[]");

  private static final Map<String, List<String>> ALL = read();

  private Templates() {}

  /// Returns the templates of a kind whose result has a type, or may have any; may be empty.
  static List<String> of(String kind, String type) {
    return ALL.getOrDefault(kind + " " + type, List.of());
  }

  private static Map<String, List<String>> read() {
    Map<String, List<String>> all = new HashMap<>();
    try (InputStream in = Templates.class.getResourceAsStream("/random/templates.txt")) {
      byte[] bytes = Objects.requireNonNull(in).readAllBytes();
      for (String line : new String(bytes, StandardCharsets.UTF_8).lines().toList()) {
        List<String> parts = List.of(line.split("\t"));
        if (parts.size() > 2) {
          all.computeIfAbsent(parts.get(0) + " " + parts.get(1), _ -> new ArrayList<>())
              .addAll(parts.subList(2, parts.size()));
        }
      }
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
    return all;
  }
}
