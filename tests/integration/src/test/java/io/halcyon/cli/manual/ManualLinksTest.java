package io.halcyon.cli.manual;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Every reference to a page, from Markdown or from any other file, leads somewhere.
@Tag("smoke")
class ManualLinksTest {
  private static final Pattern CODE_SPAN = Pattern.compile("`[^`]*`");
  private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)\\)");
  private static final Pattern NAMED_PAGE =
      Pattern.compile("(?<![\\w-])docs/[\\w/-]+\\.md(#[\\w-]+)?");
  private static final Pattern NAMED_RECORD = Pattern.compile("(?:docs/adr/|ADR[ -])(\\d{1,4})\\b");

  @Test
  void relativeLinksAndTheirAnchorsExist() throws IOException {
    List<Page> pages = Repository.pages();

    assertThat(pages).extracting(Page::name).contains("README.md", "docs/reference/sql.md");
    assertThat(pages.stream().flatMap(page -> brokenLinks(page).stream())).isEmpty();
  }

  @Test
  void pagesAndDecisionRecordsThatAnyFileNamesExist() throws IOException {
    List<Path> files = Repository.files();
    List<Integer> records =
        files.stream()
            .filter(file -> file.startsWith(Repository.ROOT.resolve("docs/adr")))
            .map(file -> file.getFileName().toString())
            .filter(name -> name.matches("\\d{4}-.*"))
            .map(name -> Integer.valueOf(name.substring(0, 4)))
            .toList();
    List<String> problems = new ArrayList<>();
    for (Path file : files) {
      // This charset decodes any file, and the references are ASCII.
      List<String> lines = Files.readAllLines(file, ISO_8859_1);
      for (int index = 0; index < lines.size(); index++) {
        String line = lines.get(index);
        if (!line.contains("docs/") && !line.contains("ADR")) {
          continue;
        }
        String place = Repository.ROOT.relativize(file) + ":" + (index + 1) + ": ";
        NAMED_PAGE
            .matcher(line)
            .results()
            .flatMap(named -> missing(Repository.ROOT.resolve("README.md"), named.group()).stream())
            .forEach(problem -> problems.add(place + problem));
        NAMED_RECORD
            .matcher(line)
            .results()
            .filter(named -> !records.contains(Integer.valueOf(named.group(1))))
            .forEach(named -> problems.add(place + "no such record: " + named.group()));
      }
    }
    assertThat(problems).isEmpty();
  }

  @Test
  void aBrokenLinkIsReportedWithItsLine() {
    Page page =
        Page.parse(
            "sample.md",
            """
            [fine](LICENSE), `[code](none)` and [absolute](https://example.com/none)
            [file](none.md)
            [anchor](README.md#no-such-heading)
            """);

    assertThat(brokenLinks(page))
        .containsExactly(
            "sample.md:2: no such file: none.md",
            "sample.md:3: no such heading: README.md#no-such-heading");
  }

  private static List<String> brokenLinks(Page page) {
    List<String> problems = new ArrayList<>();
    for (int index = 0; index < page.prose().size(); index++) {
      int line = index + 1;
      Matcher link =
          RELATIVE_LINK.matcher(CODE_SPAN.matcher(page.prose().get(index)).replaceAll(""));
      while (link.find()) {
        missing(Repository.ROOT.resolve(page.name()), link.group(1))
            .ifPresent(problem -> problems.add(page.at(line, problem)));
      }
    }
    return problems;
  }

  private static Optional<String> missing(Path from, String link) {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? from : from.resolveSibling(parts[0]).normalize();
    if (!target.startsWith(Repository.ROOT) || !Files.exists(target)) {
      return Optional.of("no such file: " + link);
    }
    if (parts.length == 2
        && target.toString().endsWith(".md")
        && !Page.read(target).anchors().contains(parts[1])) {
      return Optional.of("no such heading: " + link);
    }
    return Optional.empty();
  }
}
