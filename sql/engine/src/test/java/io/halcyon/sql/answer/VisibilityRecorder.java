package io.halcyon.sql.answer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Records PostgreSQL 15's answers to the visibility matrix. Run it manually with the corpus
/// directory, `port/database`, and optionally a regular expression that chooses cells as
/// `halcyon.cells` does. Other cells keep their answers. It drops that database's schema `public`.
///
/// Each cell runs with its rows in several orders and with different plans, and each answer is
/// accepted. A variant gets answers of its own only if PostgreSQL gives it another.
final class VisibilityRecorder {
  private static final String HEADER =
      "# By position: functions, and after each tab an answer that they may give. See VisibilityRecorder.";

  /// @param ids the ids of each table, in the order of insertion
  /// @param disabled kinds of plan nodes
  private record Plan(String ids, Set<String> disabled) {
    VisibilityCell of(VisibilityCell cell) {
      List<String> rows = new ArrayList<>();
      rows.add(
          Set.of("nestloop", "hashjoin", "mergejoin", "indexscan", "bitmapscan", "seqscan").stream()
              .map(node -> "set enable_" + node + " = " + !disabled.contains(node))
              .collect(Collectors.joining("; ")));
      cell.rows().forEach(sql -> rows.add(sql.replace("[1, 2, 3]", ids)));
      return new VisibilityCell(
          cell.position(), cell.function(), cell.schema(), rows, cell.steps(), cell.tables());
    }
  }

  private static final List<Plan> PLANS =
      List.of(
          new Plan("[1, 2, 3]", Set.of("nestloop")),
          new Plan("[3, 2, 1]", Set.of("indexscan", "bitmapscan")),
          new Plan("[2, 3, 1]", Set.of("seqscan", "hashjoin", "mergejoin")));

  private final VisibilityDatabase database;

  private final Map<String, List<String>> recorded;

  private VisibilityRecorder(PostgresSession session, Map<String, List<String>> recorded) {
    this.recorded = recorded;
    // A disabled node's cost would start the compiler.
    database = VisibilityDatabase.of(session, "set jit = off; set synchronous_commit = off");
  }

  public static void main(String[] arguments) throws IOException {
    Path file = Path.of(arguments[0], VisibilityMatrix.ANSWERS + ".txt");
    String[] server = arguments[1].split("/", 2);
    Pattern again = Pattern.compile(arguments.length > 2 ? arguments[2] : "");
    List<VisibilityCell> cells = VisibilityCell.all();
    try (PostgresSession session = new PostgresSession(Integer.parseInt(server[0]), server[1])) {
      VisibilityRecorder recorder =
          new VisibilityRecorder(
              session, VisibilityMatrix.answers(AnswerCorpus.parse(Files.readAllLines(file))));
      for (VisibilityVariant variant : VisibilityVariant.values()) {
        cells.stream()
            .filter(cell -> again.matcher(cell.name(variant)).find())
            .sorted(VisibilityCell.BY_SCHEMA)
            .forEachOrdered(cell -> recorder.record(cell, variant));
        Files.write(file, recorder.lines(cells));
        System.out.println("recorded " + variant.label());
      }
    }
  }

  private void record(VisibilityCell cell, VisibilityVariant variant) {
    if (variant == VisibilityVariant.PLAIN) {
      recorded.put(cell.name(), answers(cell, variant, PLANS));
    } else if (recorded
        .getOrDefault(cell.name(), List.of())
        .containsAll(answers(cell, variant, PLANS.subList(0, 1)))) {
      recorded.remove(cell.name(variant));
    } else {
      recorded.put(cell.name(variant), answers(cell, variant, PLANS));
    }
  }

  private List<String> answers(VisibilityCell cell, VisibilityVariant variant, List<Plan> plans) {
    return plans.stream()
        .map(plan -> VisibilityMatrix.withoutMessage(variant.answer(plan.of(cell), database)))
        .distinct()
        .sorted()
        .toList();
  }

  /// A position's functions share a line if they have the same answers.
  private List<String> lines(List<VisibilityCell> cells) {
    Map<String, Map<List<String>, List<String>>> positions = new LinkedHashMap<>();
    for (VisibilityCell cell : cells) {
      for (String name :
          Stream.concat(
                  Stream.of(cell.name()), Stream.of(VisibilityVariant.values()).map(cell::name))
              .toList()) {
        List<String> answers = recorded.get(name);
        if (answers != null) {
          positions
              .computeIfAbsent(cell.position(), _ -> new LinkedHashMap<>())
              .computeIfAbsent(answers, _ -> new ArrayList<>())
              .add(name.substring(name.indexOf('/') + 1));
        }
      }
    }
    List<String> lines = new ArrayList<>(List.of(HEADER));
    positions.forEach((position, functions) -> {
      lines.add("> " + position);
      functions.forEach((answers, names) ->
          lines.add("= " + String.join(" ", names) + "\t" + String.join("\t", answers)));
    });
    return lines;
  }
}
