package io.halcyon.sql.answer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Records PostgreSQL 15's answers to the visibility matrix. Run it manually with the corpus
/// directory, `port/database`, and optionally a regular expression for the positions to record
/// again; new ones always are. It drops that database's schema `public`.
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

  /// By the name of a cell: the answers by the name of the function, with or without a variant.
  private final Map<String, Map<String, Set<String>>> recorded = new HashMap<>();

  private VisibilityRecorder(PostgresSession session) {
    // A disabled node's cost would start the compiler.
    database = VisibilityDatabase.of(session, "set jit = off; set synchronous_commit = off");
  }

  public static void main(String[] arguments) throws IOException {
    Path file = Path.of(arguments[0], VisibilityMatrix.ANSWERS + ".txt");
    String[] server = arguments[1].split("/", 2);
    Pattern again = Pattern.compile(arguments.length > 2 ? arguments[2] : "");
    Map<String, List<String>> kept =
        AnswerCorpus.parse(Files.readAllLines(file)).stream()
            .filter(entry -> !again.matcher(entry.sql()).find())
            .collect(Collectors.toMap(AnswerCorpus.Entry::sql, AnswerCorpus.Entry::answer));
    List<VisibilityCell> cells = VisibilityCell.all();
    List<String> lines = new ArrayList<>(List.of(HEADER));
    try (PostgresSession session = new PostgresSession(Integer.parseInt(server[0]), server[1])) {
      VisibilityRecorder recorder = new VisibilityRecorder(session);
      for (VisibilityVariant variant : VisibilityVariant.values()) {
        if (Boolean.getBoolean("plain") && variant != VisibilityVariant.PLAIN) {
          continue;
        }
        cells.stream()
            .filter(cell -> !kept.containsKey(cell.position()))
            .sorted(VisibilityCell.BY_SCHEMA)
            .forEachOrdered(cell -> recorder.record(cell, variant));
        System.out.println("recorded " + variant.label());
      }
      for (String position : cells.stream().map(VisibilityCell::position).distinct().toList()) {
        lines.add("> " + position);
        lines.addAll(
            Objects.requireNonNullElseGet(
                kept.get(position), () -> recorder.lines(cells, position)));
      }
    }
    Files.write(file, lines);
  }

  private void record(VisibilityCell cell, VisibilityVariant variant) {
    Map<String, Set<String>> answers =
        recorded.computeIfAbsent(cell.name(), _ -> new LinkedHashMap<>());
    Set<String> plain = answers.get(cell.function());
    if (plain == null) {
      answers.put(cell.function(), answers(cell, variant, PLANS));
    } else if (!plain.containsAll(answers(cell, variant, PLANS.subList(0, 1)))) {
      answers.put(cell.function() + "/" + variant.label(), answers(cell, variant, PLANS));
    }
  }

  private Set<String> answers(VisibilityCell cell, VisibilityVariant variant, List<Plan> plans) {
    return plans.stream()
        .map(plan -> VisibilityMatrix.withoutMessage(variant.answer(plan.of(cell), database)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Functions with the same answers share a line.
  private List<String> lines(List<VisibilityCell> cells, String position) {
    Map<Set<String>, List<String>> functions = new LinkedHashMap<>();
    cells.stream()
        .filter(cell -> cell.position().equals(position))
        .flatMap(cell -> Objects.requireNonNull(recorded.get(cell.name())).entrySet().stream())
        .forEachOrdered(each ->
            functions.computeIfAbsent(each.getValue(), _ -> new ArrayList<>()).add(each.getKey()));
    return functions.entrySet().stream()
        .map(each ->
            "= " + String.join(" ", each.getValue()) + "\t" + String.join("\t", each.getKey()))
        .toList();
  }
}
