package io.halcyon.sql.random;

import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Statements from a grammar under `random/`, the same ones for the same seed.
///
/// A line is a rule's name, a tab, and its alternatives with ` ¦ ` between them; a name may have
/// several lines. `<name>` stands for one of that rule's alternatives, `<name*>` for a list of up
/// to 400 of them. The alternatives of `setup` and `teardown` are all run, in their order;
/// statements are made of `ordered` or `unordered`, which says whether the order of their rows is
/// determined.
final class Grammar {
  /// All that there are.
  static final List<String> NAMES =
      List.of(
          "scopes",
          "effects",
          "overloads",
          "lists",
          "groups",
          "collations",
          "drops",
          "types",
          "containers");

  private static final Pattern RULE = Pattern.compile("<([a-z][a-z-]*)(\\*?)>");
  private static final int REPEATS_MAX = 400;

  private final Map<String, List<String>> rules = new HashMap<>();
  private final RandomGenerator random;

  Grammar(String name, long seed) {
    this.random = Randomness.seeded(seed);
    try (InputStream in = Grammar.class.getResourceAsStream("/random/" + name + ".grammar")) {
      String text = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      for (String line : text.lines().filter(each -> each.contains("\t")).toList()) {
        String[] parts = line.split("\t", 2);
        rules
            .computeIfAbsent(parts[0], _ -> new ArrayList<>())
            .addAll(List.of(parts[1].split(" ?¦ ?", -1)));
      }
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  List<String> setUp() {
    return Lists.map(alternatives("setup"), this::expanded);
  }

  List<String> tearDown() {
    return alternatives("teardown");
  }

  RandomQueries.RandomQuery next() {
    int ordered = alternatives("ordered").size();
    boolean inOrder = random.nextInt(ordered + alternatives("unordered").size()) < ordered;
    return new RandomQueries.RandomQuery(any(inOrder ? "ordered" : "unordered"), inOrder);
  }

  private List<String> alternatives(String rule) {
    return Objects.requireNonNull(rules.get(rule), rule);
  }

  private String any(String rule) {
    List<String> all = alternatives(rule);
    return expanded(all.get(random.nextInt(all.size())));
  }

  private String expanded(String text) {
    return RULE.matcher(text)
        .replaceAll(found ->
            Matcher.quoteReplacement(
                IntStream.rangeClosed(0, found.group(2).isEmpty() ? 0 : random.nextInt(REPEATS_MAX))
                    .mapToObj(_ -> any(found.group(1)))
                    .collect(Collectors.joining(" "))));
  }
}
