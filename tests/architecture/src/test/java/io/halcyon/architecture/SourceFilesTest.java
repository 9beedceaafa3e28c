package io.halcyon.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Package descriptions and the hard limit of a file's length.
class SourceFilesTest {
  private static final int LINES_MAX = 800;

  /// The name of a C, Yacc or Lex file; not a call such as `point.y()`.
  private static final Pattern C_SOURCE =
      Pattern.compile("\\b\\w{3,}\\.(?:[chly]|dat)\\b(?![(.]\\w|\\(\\))");

  @Test
  void noFileExceedsTheHardLimit() {
    Set<String> wrong = new TreeSet<>();
    for (Path file : SourceTree.sources()) {
      long lines = SourceTree.read(file).lines().count();
      if (lines > LINES_MAX) {
        wrong.add(SourceTree.ROOT.relativize(file) + " has " + lines + " lines");
      }
    }
    assertThat(wrong).isEmpty();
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
