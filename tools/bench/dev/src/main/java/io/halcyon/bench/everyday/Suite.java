package io.halcyon.bench.everyday;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A schema with its data, and the statements to time on it.
record Suite(String schema, List<Entry> entries) {
  private static final String SIZE = "{n}";

  /// @param undo runs after each run, and is not timed; empty if the statement can be repeated
  record Entry(String name, String sql, String undo) {
    boolean isQuery() {
      return undo.isEmpty() && sql.matches("(?i)(select|with)\\b.*");
    }
  }

  /// Reads `schema.sql` and `statements.txt`.
  ///
  /// @throws IOException also if a line is malformed
  static Suite read(Path directory, int size) throws IOException {
    Path file = directory.resolve("statements.txt");
    List<String> lines = text(file, size).lines().toList();
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      String[] fields = line.split(" \\| ", -1);
      if (fields.length < 2 || fields.length > 3) {
        throw new IOException(
            "%s, line %d: expected NAME | STATEMENT, or NAME | STATEMENT | UNDO"
                .formatted(file, i + 1));
      }
      entries.add(new Entry(fields[0], fields[1], fields.length == 3 ? fields[2] : ""));
    }
    return new Suite(text(directory.resolve("schema.sql"), size), entries);
  }

  private static String text(Path file, int size) throws IOException {
    return Files.readString(file).replaceFirst("^\uFEFF", "").replace(SIZE, Integer.toString(size));
  }
}
