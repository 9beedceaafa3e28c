package io.halcyon.clients.storedsql;

import io.halcyon.clients.storedsql.Catalog.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Random choices, and the names to choose from. The lists are short and overlap, so that names
/// collide: a column with another table's, with an alias, a table, a parameter or a function.
record Draws(RandomGenerator random) {
  static final List<String> NUMBERS = List.of("a", "b", "c", "d", "id", "\"order\"");

  /// For columns of any type.
  static final List<String> OTHER_COLUMNS = List.of("p", "q", "t", "x", "f", "value");

  static final List<String> RELATIONS = List.of("t", "u", "v", "w", "x", "y", "z", "a", "\"T\"");
  static final List<String> ALIASES = List.of("x", "y", "t", "u", "v", "a", "p", "t_1");
  static final List<String> TYPES = List.of("p", "q", "e", "r", "t", "f", "text");
  static final List<String> FUNCTIONS = List.of("f", "g", "h", "abs", "d");
  static final List<String> ROW_FUNCTIONS = List.of("rs", "ts", "t", "x");
  static final List<String> SCHEMAS = List.of("s", "t", "x", "halcyon");
  static final List<String> LABELS = List.of("lo", "mid", "hi", "top");

  /// The catalog has nothing that fits a choice, so the caller draws again.
  static final class NoCandidate extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoCandidate() {
      super(null, null, false, false);
    }
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean onceIn(int times) {
    return below(times) == 0;
  }

  /// Returns the text once in some times, and otherwise nothing.
  String maybe(int times, String text) {
    return onceIn(times) ? text : "";
  }

  <T> T of(List<T> candidates) {
    if (candidates.isEmpty()) {
      throw new NoCandidate();
    }
    return candidates.get(below(candidates.size()));
  }

  String of(String... candidates) {
    return of(List.of(candidates));
  }

  /// Returns up to `count` different candidates.
  <T> List<T> some(List<T> candidates, int count) {
    List<T> left = new ArrayList<>(candidates);
    List<T> chosen = new ArrayList<>();
    while (chosen.size() < count && !left.isEmpty()) {
      chosen.add(left.remove(below(left.size())));
    }
    return chosen;
  }

  /// Repeats a choice until it finds candidates.
  <T> T fitting(Supplier<T> choice) {
    for (int attempt = 1; ; attempt++) {
      try {
        return choice.get();
      } catch (NoCandidate e) {
        if (attempt == 10) {
          throw e;
        }
      }
    }
  }

  String numberColumn() {
    return of(onceIn(5) ? OTHER_COLUMNS : NUMBERS);
  }

  /// Writes a name, mostly without its schema if that finds it.
  String name(Name name) {
    return name.visible() && !onceIn(6) ? name.local() : name.qualified();
  }
}
