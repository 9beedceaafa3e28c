package io.halcyon.sql.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.VisibilityCell.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Compares the rows that functions, triggers and policies see with PostgreSQL's recorded answers.
/// `visibility/differences.txt` has the known exceptions, each with its reason.
///
/// `-Dhalcyon.cells=REGEX` runs, in any tier, the cells in whose name `position/function/variant`
/// the expression is found.
public final class VisibilityMatrix {
  static final String ANSWERS = "visibility-matrix";

  private static final String CHOSEN = System.getProperty("halcyon.cells", "");

  private static final List<VisibilityCell> ALL = VisibilityCell.all();

  private VisibilityMatrix() {}

  /// Runs cells, and fails with all that differ.
  ///
  /// @param oneIn the share of the cells to run; no multiple of the number of functions
  /// @return how many cells have run
  public static int check(VisibilityVariant variant, int oneIn, VisibilityDatabase database)
      throws IOException {
    Map<String, List<String>> recorded = answers(AnswerCorpus.read(ANSWERS));
    Map<String, List<String>> differences =
        answers(
            AnswerCorpus.parse(
                AnswerCorpus.resource("/visibility/differences.txt").lines().toList()));
    List<VisibilityCell> cells = choose(variant, oneIn);
    List<String> wrong = new ArrayList<>();
    int refused = 0;
    for (VisibilityCell cell : cells) {
      String name = cell.name(variant);
      Map<String, List<String>> source =
          differences.containsKey(cell.name()) ? differences : recorded;
      List<String> expected =
          source.getOrDefault(name, source.getOrDefault(cell.name(), List.of()));
      String actual = variant.answer(cell, database);
      if (!expected.contains(withoutMessage(actual))) {
        refused += actual.contains("!0A000") ? 1 : 0;
        wrong.add(
            "%s%n  %s%n  expected %s%n  actual   %s"
                .formatted(
                    name,
                    String.join("; ", cell.steps().stream().map(Step::sql).toList()),
                    String.join("\n  or       ", expected),
                    actual));
      }
    }
    if (cells.isEmpty()) {
      return 0;
    }
    String summary =
        "%s: of %d cells, %d differ and %d are refused"
            .formatted(variant.label(), cells.size(), wrong.size() - refused, refused);
    String report = summary + "\n" + String.join("\n", wrong.stream().sorted().toList()) + "\n";
    Path file = Path.of("target", "visibility-" + variant.label() + ".txt");
    Files.writeString(file, report);
    assertThat(wrong)
        .withFailMessage(() -> "see " + file.toAbsolutePath() + "\n" + report)
        .isEmpty();
    return cells.size();
  }

  /// A share runs diagonally through the matrix, from another start for each variant.
  private static List<VisibilityCell> choose(VisibilityVariant variant, int oneIn) {
    Pattern chosen = Pattern.compile(CHOSEN);

    List<VisibilityCell> cells = new ArrayList<>();
    for (int i = 0; i < ALL.size(); i++) {
      if (CHOSEN.isEmpty()
          ? (i + (long) variant.name().hashCode()) % oneIn == 0
          : chosen.matcher(ALL.get(i).name(variant)).find()) {
        cells.add(ALL.get(i));
      }
    }
    cells.removeIf(cell -> !variant.covers(cell));
    cells.sort(VisibilityCell.BY_SCHEMA);
    return cells;
  }

  /// Returns the accepted answers by the name of a cell, or of a variant that has its own.
  static Map<String, List<String>> answers(List<AnswerCorpus.Entry> positions) {
    Map<String, List<String>> answers = new HashMap<>();
    for (AnswerCorpus.Entry position : positions) {
      for (String line : position.answer()) {
        List<String> fields = List.of(line.substring(2).split("\t", -1));
        for (String function : fields.getFirst().split(" ", -1)) {
          answers.put(position.sql() + "/" + function, fields.subList(1, fields.size()));
        }
      }
    }
    return answers;
  }

  static String withoutMessage(String answer) {
    return answer.split(" -- ", 2)[0];
  }
}
