package io.halcyon.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Package descriptions, and what only one class may spell out.
class SourceFilesTest {
  /// The name of a C, Yacc or Lex file; not a call such as `point.y()`.
  private static final Pattern C_SOURCE =
      Pattern.compile("\\b\\w{3,}\\.(?:[chly]|dat)\\b(?![(.]\\w|\\(\\))");

  /// A string of five characters in a class of errors that Halcyon reports.
  private static final Pattern SQLSTATE =
      Pattern.compile("\"(?:0[8A]|2[2-8BDF]|3[49BDF]|4[024]|5[3-8]|P0|XX)[0-9P][0-9][0-9A-Z]\"");

  private static final Pattern DOUBLED_QUOTE =
      Pattern.compile("replace\\(\"('|\\\\\")\", \"\\1\\1\"\\)");

  @Test
  void onlyOneClassListsSqlStates() {
    assertThat(mainSourcesWith(SQLSTATE)).containsExactly("SqlState.java");
  }

  /// The checkers use nothing of the SQL engine that they test, and the client contains none.
  @Test
  void onlyOneClassEachQuotesLiteralsAndNames() {
    assertThat(mainSourcesWith(DOUBLED_QUOTE))
        .containsExactly(
            "Listening.java", "QuotedLiteral.java", "QuotedName.java", "SqlSubscriber.java");
  }

  private static Set<String> mainSourcesWith(Pattern pattern) {
    return SourceTree.sources().stream()
        .filter(file -> file.toString().contains("/src/main/"))
        .filter(file -> pattern.matcher(SourceTree.read(file)).find())
        .map(file -> String.valueOf(file.getFileName()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Behaviour is described by PostgreSQL's manual and by recorded answers, never by its code.
  @Test
  void noCommentNamesASourceFileOfPostgresql() {
    Set<String> wrong = new TreeSet<>();
    for (Path file : SourceTree.sources()) {
      SourceTree.read(file)
          .lines()
          .filter(line -> line.strip().startsWith("//") && C_SOURCE.matcher(line).find())
          .forEach(line -> wrong.add(SourceTree.ROOT.relativize(file) + ": " + line.strip()));
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void everyPackageIsDescribedAndNullMarked() {
    Set<Path> packages =
        SourceTree.sources().stream().map(Path::getParent).collect(Collectors.toSet());
    Set<String> wrong = new TreeSet<>();
    for (Path directory : packages) {
      Path info = directory.resolve("package-info.java");
      String text = Files.exists(info) ? SourceTree.read(info) : "";
      if (!text.contains("@NullMarked") || !text.startsWith("///")) {
        wrong.add(SourceTree.ROOT.relativize(directory).toString());
      }
    }
    assertThat(packages).isNotEmpty();
    assertThat(wrong).isEmpty();
  }
}
