package io.halcyon.integration.everything;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// What a {@link SampleDatabase} or a copy of it contains, as lines of text.
///
/// @param sections the lines of each {@link Aspect}, of the rows, and of the answers to queries
public record Contents(Map<String, List<String>> sections) {
  private static final int LINES_SHOWN = 12;

  /// Reads the catalog, the rows, and the answers of the samples' queries.
  public static Contents of(SampleDatabase samples, Sql sql) {
    return ofCatalog(sql, Aspect.values()).with(ofData(samples, sql));
  }

  /// Reads the rows, and the answers of the samples' queries.
  public static Contents ofData(SampleDatabase samples, Sql sql) {
    return ofRows(sql, "r", "m").with(ofAnswers(samples.queries(), sql));
  }

  public static Contents ofCatalog(Sql sql, Aspect... aspects) {
    Map<String, List<String>> sections = new TreeMap<>();
    Stream.of(aspects).forEach(aspect -> sections.put(aspect.name(), aspect.read(sql)));
    return new Contents(sections);
  }

  /// Reads the rows of the relations of some kinds, as in `pg_class.relkind`. Each row is listed
  /// under its partition.
  public static Contents ofRows(Sql sql, String... kinds) {
    List<String> rows = new ArrayList<>();
    for (String table : relations(sql, kinds)) {
      rows.addAll(
          sql.run(
              "SELECT %s, CASE WHEN length(t::text) < 100000 THEN t::text ELSE md5(t::text) END FROM %s t"
                  .formatted(Sql.literal(table), table)));
    }
    return new Contents(Map.of("ROWS", rows.stream().sorted().toList()));
  }

  private static Contents ofAnswers(List<String> queries, Sql sql) {
    return new Contents(
        Map.of("ANSWERS", queries.stream().flatMap(query -> sql.run(query).stream()).toList()));
  }

  /// Returns the qualified names of the samples' relations of some kinds.
  public static List<String> relations(Sql sql, String... kinds) {
    return sql.run(
        """
        SELECT c.oid::regclass::text FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
        WHERE nspname IN ('typed', 'objects') AND relkind IN (%s) ORDER BY 1\
        """
            .formatted(SampleTable.join(List.of(kinds), Sql::literal)));
  }

  /// Compares each index with its table. PostgreSQL can do that only for B-trees.
  public static void checkIndexes(Sql sql) {
    assertThat(
            sql.run(
                """
                SELECT bt_index_check(c.oid) FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                WHERE nspname IN ('typed', 'objects') AND relkind = 'i'\
                """))
        .isNotEmpty();
  }

  public Contents with(Contents other) {
    Map<String, List<String>> both = new TreeMap<>(sections);
    both.putAll(other.sections);
    return new Contents(both);
  }

  /// Returns the lines that pass a test.
  public Contents only(Predicate<String> kept) {
    Map<String, List<String>> some = new TreeMap<>();
    sections.forEach((name, lines) -> some.put(name, Lists.filter(lines, kept)));
    return new Contents(some);
  }

  /// Returns the lines as a function rewrites them.
  public Contents map(UnaryOperator<String> rewrite) {
    Map<String, List<String>> rewritten = new TreeMap<>();
    sections.forEach((name, lines) -> rewritten.put(name, Lists.map(lines, rewrite)));
    return new Contents(rewritten);
  }

  /// Asserts that each of its sections is as in another. A failure shows only the differences.
  public void assertAsIn(Contents expected) {
    List<String> differences = new ArrayList<>();
    sections.forEach((name, lines) -> {
      List<String> wanted = expected.sections.getOrDefault(name, List.of());
      assertThat(wanted).as("the expected %s", name).isNotEmpty();
      describe(name + " lacks", without(wanted, lines), differences);
      describe(name + " has extra", without(lines, wanted), differences);
    });
    if (!differences.isEmpty()) {
      throw new AssertionError(String.join("\n", differences));
    }
  }

  private static List<String> without(List<String> lines, Collection<String> others) {
    List<String> rest = new ArrayList<>(lines);
    others.forEach(rest::remove);
    return rest;
  }

  private static void describe(String what, List<String> lines, List<String> out) {
    lines.stream().limit(LINES_SHOWN).forEach(line -> out.add(what + ": " + line));
    if (lines.size() > LINES_SHOWN) {
      out.add("%s %d more".formatted(what, lines.size() - LINES_SHOWN));
    }
  }
}
