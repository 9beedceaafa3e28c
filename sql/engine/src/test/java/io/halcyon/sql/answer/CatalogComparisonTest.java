package io.halcyon.sql.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Compares all system relations, their helper functions and the settings with those that {@link
/// CatalogSurvey} has recorded from PostgreSQL 15. `differences.txt` explains each finding.
class CatalogComparisonTest {
  /// The findings, each with the values that differ.
  private final Map<String, String> findings = new TreeMap<>();

  /// Rows by their keys, each with its cells by their headings.
  private record Probe(Map<String, Map<String, String>> rows) {}

  @Test
  void everyDifferenceIsExplainedAndEveryExplanationIsNeeded() {
    Map<String, Probe> theirs = parse(CatalogSurvey.resource("postgresql.txt").lines().toList());
    Map<String, Probe> ours = parse(CatalogSurvey.of(new SessionRunner()::ask));
    assertThat(ours.keySet()).as("recorded probes").isEqualTo(theirs.keySet());

    theirs.forEach(
        (name, expected) -> compare(name, expected, Objects.requireNonNull(ours.get(name))));
    findUnprobed(ours);

    KnownDifferences.requireExactly("differences.txt", findings);
  }

  private static Map<String, Probe> parse(List<String> lines) {
    Map<String, Probe> probes = new TreeMap<>();
    for (String section : String.join("\n", lines).substring(2).split("\n> ")) {
      List<String> own = section.lines().toList();
      String[] headings = own.get(1).split("\t");
      Map<String, Map<String, String>> rows = new TreeMap<>();
      for (String line : own.subList(2, own.size())) {
        String[] cells = line.split("\t", -1);
        Map<String, String> row = new HashMap<>();
        IntStream.range(1, cells.length).forEach(i -> row.put(headings[i], cells[i]));
        String key = cells[0];
        while (rows.putIfAbsent(key, row) != null) {
          key += " again";
        }
      }
      probes.put(own.getFirst(), new Probe(rows));
    }
    return probes;
  }

  private void compare(String probe, Probe theirs, Probe ours) {
    compareKeys(probe, theirs.rows().keySet(), ours.rows().keySet());
    theirs
        .rows()
        .forEach((key, expected) ->
            ours.rows()
                .getOrDefault(key, Map.of())
                .forEach((column, value) -> {
                  String wanted = expected.getOrDefault(column, "");
                  if (probe.equals(CatalogSurvey.RELATIONS) && column.equals("columns")) {
                    compareKeys(key + ":columns", numbered(wanted), numbered(value));
                  } else if (!value.equals(wanted)) {
                    String kind = value.equals(Answer.escaped(null)) ? "null" : "differs";
                    findings.put(
                        "%s.%s %s %s".formatted(probe, column, kind, key),
                        "\t" + wanted + "\t" + value);
                  }
                }));
  }

  private static Set<String> numbered(String columns) {
    String[] all = columns.split(",");
    return IntStream.range(0, all.length)
        .mapToObj(i -> all[i] + " #" + (i + 1))
        .collect(Collectors.toSet());
  }

  private void compareKeys(String probe, Set<String> theirs, Set<String> ours) {
    theirs.stream()
        .filter(key -> !ours.contains(key))
        .forEach(key -> findings.put(probe + " lacks " + key, ""));
    ours.stream()
        .filter(key -> !theirs.contains(key))
        .forEach(key -> findings.put(probe + " adds " + key, ""));
  }

  /// Finds the relations with rows and the helper functions that no probe looks at.
  private void findUnprobed(Map<String, Probe> ours) {
    Objects.requireNonNull(ours.get(CatalogSurvey.RELATIONS))
        .rows()
        .forEach((name, row) -> {
          if (Boolean.parseBoolean(row.get("has_rows")) && !ours.containsKey(name)) {
            findings.put("unprobed " + name, "");
          }
        });
    String probes = CatalogSurvey.resource("probes.txt").replace("\"", "");
    for (String function : Objects.requireNonNull(ours.get("functions")).rows().keySet()) {
      if (!probes.contains(function + "(")) {
        findings.put("unprobed " + function, "");
      }
    }
  }
}
