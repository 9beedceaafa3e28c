package io.halcyon.architecture;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The classes and members that the internals pages and decision records cite with a package exist.
class CodeReferencesTest {
  /// A class without `io.halcyon`, and optionally a member: `node.Node` or `node.Node.start`.
  private static final Pattern REFERENCE =
      Pattern.compile("`(?!(?:java|org|io)\\.)((?:[a-z][a-z0-9]*\\.)+[A-Z]\\w*)((?:\\.\\w+)*)`");

  private final Map<String, Path> classes =
      Stream.concat(SourceTree.sources().stream(), SourceTree.tests().stream())
          .collect(toMap(CodeReferencesTest::className, file -> file, (first, _) -> first));

  @Test
  void everyCitedClassAndMemberExists() throws IOException {
    List<String> missing = new ArrayList<>();
    for (String folder : List.of("docs/internals", "docs/adr", "docs/concepts")) {
      try (Stream<Path> pages = Files.list(SourceTree.ROOT.resolve(folder))) {
        pages.forEach(page ->
            missingIn(SourceTree.read(page))
                .forEach(name -> missing.add(page.getFileName() + ": " + name)));
      }
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void aMissingClassOrMemberIsFound() {
    assertThat(missingIn("`node.Node.close`, `node.Node.explode`, `node.Knot`, `java.util.List`"))
        .containsExactly("`node.Node.explode`", "`node.Knot`");
  }

  private List<String> missingIn(String page) {
    return REFERENCE
        .matcher(page)
        .results()
        .filter(reference -> !exists(reference.group(1), reference.group(2)))
        .map(MatchResult::group)
        .toList();
  }

  /// @param members names that each follow a dot
  private boolean exists(String className, String members) {
    Path file = classes.get(className);
    if (file == null) {
      return false;
    }
    String code = JavaSource.parse(SourceTree.read(file)).code();
    return Stream.of(members.split("\\."))
        .allMatch(member -> Pattern.compile("\\b" + member + "\\b").matcher(code).find());
  }

  private static String className(Path file) {
    return file.toString().replaceAll(".*/java/io/halcyon/|\\.java$", "").replace('/', '.');
  }
}
