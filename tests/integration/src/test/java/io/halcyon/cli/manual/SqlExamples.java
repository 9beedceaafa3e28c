package io.halcyon.cli.manual;

import static java.util.stream.Collectors.joining;

import io.halcyon.cli.Run;
import io.halcyon.cli.manual.Page.Block;
import io.halcyon.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the `sql` blocks of a page as one script of `halcyon sql`, in a new database.
///
/// The script keeps the page's line numbers, so the command reports errors at the page's lines.
final class SqlExamples {
  private static final Pattern EXPECTED_ERROR = Pattern.compile("-- error (\\w{5})\\s*$");
  private static final Pattern REPORTED_ERROR =
      Pattern.compile("(?ms)^ERROR: .*?^AT: [^\\n]*, line (\\d+)$");
  private static final String END_OF_BLOCK = "end-of-block";

  private final EmbeddedCluster cluster;
  private final Path directory;

  SqlExamples(EmbeddedCluster cluster, Path directory) {
    this.cluster = cluster;
    this.directory = directory;
  }

  /// Returns what did not go as the page says.
  List<String> run(Page page) throws IOException {
    List<Block> blocks = page.blocks("sql");
    if (blocks.isEmpty()) {
      return List.of();
    }
    String database = page.name().replaceAll("[^a-zA-Z0-9]", "_").toLowerCase(Locale.ROOT);
    cluster.client().sql().update("CREATE DATABASE " + database);
    Path script = Files.write(directory.resolve(database + ".sql"), script(page));
    Run run =
        Run.halcyon(
            List.of(
                "sql",
                "--router=" + cluster.routerAddress(),
                "--database=" + database,
                "--keep-going",
                "--file=" + script));
    String[] outputs = run.out().split(END_OF_BLOCK, -1);
    if (outputs.length <= blocks.size()) {
      int line = blocks.get(outputs.length - 1).start();
      return List.of(page.at(line, "the block did not run to its end\n" + run.err()));
    }
    List<String> problems = wrongErrors(page, run.err());
    for (int index = 0; index < blocks.size(); index++) {
      String printed = trimmed(outputs[index]);
      page.outputOf(blocks.get(index))
          .filter(shown -> !printed.contains(trimmed(shown.text())))
          .ifPresent(shown -> problems.add(page.at(shown.start(), "the output is" + printed)));
    }
    return problems;
  }

  private static List<String> script(Page page) {
    List<String> lines = new ArrayList<>(Collections.nCopies(page.prose().size(), ""));
    for (Block block : page.blocks("sql")) {
      Collections.copy(lines.subList(block.start(), block.end()), block.lines());
      lines.set(block.end() - 1, "\\echo " + END_OF_BLOCK);
    }
    return lines;
  }

  private static List<String> wrongErrors(Page page, String stderr) {
    List<MatchResult> errors = new ArrayList<>(REPORTED_ERROR.matcher(stderr).results().toList());
    List<String> problems = new ArrayList<>();
    for (Block block : page.blocks("sql")) {
      for (int index = 0; index < block.lines().size(); index++) {
        Matcher expected = EXPECTED_ERROR.matcher(block.lines().get(index));
        if (expected.find()) {
          int first = block.line(statementStart(block, index));
          int last = block.line(index);
          Optional<MatchResult> reported =
              errors.stream()
                  .filter(error -> line(error) >= first && line(error) <= last)
                  .filter(error -> error.group().contains(expected.group(1)))
                  .findFirst();
          reported.ifPresentOrElse(
              errors::remove,
              () -> problems.add(page.at(last, "did not fail with " + expected.group(1))));
        }
      }
    }
    errors.forEach(error -> problems.add(page.at(line(error), error.group())));
    return problems;
  }

  /// Returns the index of the first line of the statement that ends at `end`.
  private static int statementStart(Block block, int end) {
    int start = end;
    while (start > 0 && !block.lines().get(start - 1).matches(".*;\\s*(--.*)?")) {
      start--;
    }
    return start;
  }

  private static int line(MatchResult error) {
    return Integer.parseInt(error.group(1));
  }

  private static String trimmed(String output) {
    return output.lines().map(String::stripTrailing).collect(joining("\n", "\n", "\n"));
  }
}
