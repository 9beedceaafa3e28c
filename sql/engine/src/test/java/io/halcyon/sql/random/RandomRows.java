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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Makes statements about rows and arrays as values, from the lines of `random/rows.txt`, which
/// says what they mean.
final class RandomRows {
  private static final int DEPTH = 3;
  private static final Pattern HOLE = Pattern.compile("<([a-z]+)>");
  private static final Map<String, List<String>> TEMPLATES = read();

  private final RandomExpressions expressions;
  private final List<RandomTables.Table> tables;

  RandomRows(RandomTables tables, RandomExpressions expressions) {
    this.expressions = expressions;
    this.tables = tables.tables().stream().filter(table -> !table.large()).toList();
  }

  /// Returns a statement whose rows may come in any order.
  String next() {
    List<RandomTables.Table> withArrays =
        tables.stream()
            .filter(table ->
                table.columns().stream().anyMatch(column -> column.type().equals("int4[]")))
            .toList();
    boolean change = !withArrays.isEmpty() && expressions.oneIn(5);
    RandomTables.Table table = expressions.any(change ? withArrays : tables);
    return filled(expressions.any(of(change ? "change" : "query")), table, DEPTH);
  }

  private String filled(String template, RandomTables.Table table, int depth) {
    return HOLE.matcher(template)
        .replaceAll(hole -> Matcher.quoteReplacement(part(hole.group(1), table, depth)));
  }

  private String part(String kind, RandomTables.Table table, int depth) {
    if (kind.equals("table")) {
      return table.name();
    }
    if (kind.equals("column")) {
      return expressions.any(table.scope("a").leaves()).sql();
    }
    List<String> compound = of(kind);
    List<String> leaves = of(kind + " leaf");
    if (leaves.isEmpty()) {
      return filled(expressions.any(compound), table, depth);
    }
    return compound.isEmpty() || depth == 0 || expressions.oneIn(4)
        ? filled(expressions.any(leaves), table, 0)
        : "(" + filled(expressions.any(compound), table, depth - 1) + ")";
  }

  private static List<String> of(String kind) {
    return TEMPLATES.getOrDefault(kind, List.of());
  }

  private static Map<String, List<String>> read() {
    Map<String, List<String>> all = new HashMap<>();
    try (InputStream in = RandomRows.class.getResourceAsStream("/random/rows.txt")) {
      byte[] bytes = Objects.requireNonNull(in).readAllBytes();
      for (String line : new String(bytes, StandardCharsets.UTF_8).lines().toList()) {
        List<String> parts = List.of(line.split("\t"));
        all.computeIfAbsent(parts.getFirst(), _ -> new ArrayList<>())
            .addAll(parts.subList(1, parts.size()));
      }
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
    return all;
  }
}
