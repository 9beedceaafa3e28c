package io.halcyon.sql.answer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Checks findings against a list of intended differences from PostgreSQL. Each paragraph of the
/// list has a reason and then its entries, in which `*` matches any text and `{a,b}` makes one
/// entry for each alternative.
final class KnownDifferences {
  private static final Pattern ALTERNATIVES = Pattern.compile("\\{([^{}]*)}");

  private KnownDifferences() {}

  /// Requires that each finding has an entry, and each entry a finding.
  ///
  /// @param findings each with the values that differ
  static void requireExactly(String list, Map<String, String> findings) {
    Map<String, String> unexplained = new TreeMap<>(findings);
    List<String> problems = new ArrayList<>();
    for (String entry : explanations(list)) {
      Predicate<String> covers =
          Pattern.compile(Pattern.quote(entry).replace("*", "\\E.*\\Q")).asMatchPredicate();
      if (!unexplained.keySet().removeIf(covers)) {
        problems.add("stale: " + entry);
      }
    }
    unexplained.forEach((finding, values) -> problems.add(finding + values));
    assertThat(problems).withFailMessage(() -> String.join("\n", problems)).isEmpty();
  }

  private static List<String> explanations(String list) {
    List<String> paragraphs = List.of(CatalogSurvey.resource(list).split("\n\n"));
    assertThat(paragraphs)
        .as("entries follow their reason")
        .allMatch(each -> each.startsWith("# "));
    return paragraphs.stream()
        .flatMap(String::lines)
        .filter(line -> !line.startsWith("#"))
        .flatMap(KnownDifferences::expanded)
        .toList();
  }

  private static Stream<String> expanded(String entry) {
    Matcher group = ALTERNATIVES.matcher(entry);
    return group.find()
        ? Stream.of(group.group(1).split(",", -1))
            .flatMap(each ->
                expanded(entry.substring(0, group.start()) + each + entry.substring(group.end())))
        : Stream.of(entry);
  }
}
