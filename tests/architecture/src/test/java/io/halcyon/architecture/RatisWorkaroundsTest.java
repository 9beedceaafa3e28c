package io.halcyon.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each workaround in the manual's table names tests that exist, and its class names the same ones.
class RatisWorkaroundsTest {
  private static final Path PAGE = SourceTree.ROOT.resolve("docs/internals/raft-and-ratis.md");
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");
  private static final List<Path> SOURCES = SourceTree.sources();
  private static final List<Path> TESTS = SourceTree.tests();

  /// @param type the simple name of the class that holds the workaround
  /// @param tests each as `Class#method`
  record Workaround(String type, List<String> tests) {}

  static List<Workaround> workarounds() {
    return SourceTree.read(PAGE)
        .lines()
        .dropWhile(line -> !line.equals("| Ratis behaviour | Workaround | Test |"))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .map(row -> row.split("\\|", -1))
        .map(cells -> new Workaround(code(cells[2]).getFirst(), code(cells[3])))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("workarounds")
  void itsTestsExistAndItsClassNamesThem(Workaround workaround) {
    assertThat(workaround.tests()).isNotEmpty();
    for (String test : workaround.tests()) {
      String[] name = test.split("#", 2);
      assertThat(source(TESTS, name[0]).contains(" void " + name[1] + "("))
          .as("%s exists", test)
          .isTrue();
      assertThat(source(SOURCES, workaround.type()).contains("`" + test + "`"))
          .as("the comment of %s names %s", workaround.type(), test)
          .isTrue();
    }
  }

  private static List<String> code(String cell) {
    return CODE.matcher(cell).results().map(match -> match.group(1)).toList();
  }

  private static String source(List<Path> files, String type) {
    List<Path> found =
        files.stream()
            .filter(file -> file.endsWith(type + ".java"))
            .filter(file -> file.toString().contains("raftstorage"))
            .toList();
    assertThat(found).as("the source of %s", type).hasSize(1);
    return SourceTree.read(found.getFirst());
  }
}
