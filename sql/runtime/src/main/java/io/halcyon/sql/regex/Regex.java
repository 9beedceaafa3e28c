package io.halcyon.sql.regex;

import io.halcyon.sql.error.ValueLimit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A compiled regular expression, and the entry point of the package. Immutable and thread-safe.
public final class Regex {
  private static final int CACHE_MAX = 64;

  /// Fewer texts would not repay the construction of a deterministic automaton.
  private static final int TEXTS_FOR_DFA = 8;

  /// No SQL text contains this character.
  private static final String ASCII_ONLY = "\0";

  private static final ThreadLocal<Map<Key, Regex>> CACHE =
      ThreadLocal.withInitial(() ->
          new LinkedHashMap<>(CACHE_MAX, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Key, Regex> eldest) {
              return size() > CACHE_MAX;
            }
          });

  private final CapturePlan plan;
  private final int captures;
  private final boolean ignoreCase;
  private final boolean asciiOnly;
  private final Automaton automaton;
  private final PartAutomata parts = new PartAutomata();

  /// The cache key of a compiled expression.
  private record Key(String expression, RegexFlags flags) {}

  private Regex(String expression, RegexFlags flags) {
    ValueLimit.requireParts(expression.length());
    asciiOnly = expression.startsWith(ASCII_ONLY);
    RegexParser parser =
        new RegexParser(asciiOnly ? expression.substring(1) : expression, flags, asciiOnly);
    Node root = parser.parse();
    captures = parser.captures();
    ignoreCase = parser.flags().ignoreCase();
    automaton = Automaton.forward(root);
    plan = CapturePlan.of(root);
  }

  /// Returns the variant of an expression whose classes, words and case variants are those of
  /// ASCII.
  public static String asciiOnly(String expression) {
    return ASCII_ONLY + expression;
  }

  /// Compiles an expression, or returns it from the thread's cache.
  ///
  /// @throws io.halcyon.sql.error.SqlError 2201B if it is invalid
  public static Regex of(String expression, RegexFlags flags) {
    return CACHE
        .get()
        .computeIfAbsent(
            new Key(expression, flags), key -> new Regex(key.expression(), key.flags()));
  }

  /// The position of a match, in characters.
  ///
  /// @param starts of the match (0) and its captures; -1 for a group that did not participate
  public record Match(int[] starts, int[] ends) {
    public int start() {
      return starts[0];
    }

    public int end() {
      return ends[0];
    }

    /// Returns the text of a capture, or null if the group did not participate.
    public @Nullable String group(int[] text, int number) {
      return starts[number] < 0
          ? null
          : new String(text, starts[number], ends[number] - starts[number]);
    }
  }

  public int captures() {
    return captures;
  }

  /// Returns whether there is a match anywhere.
  public boolean isIn(String text) {
    int[] characters = text.codePoints().toArray();
    return plan.references()
        ? find(characters, 0) != null
        : new Simulation(automaton, characters, new StepBudget()).findsAny(0);
  }

  /// Returns a test like {@link #isIn} that gets faster over many texts. It is not thread-safe.
  public Predicate<String> search() {
    return new Predicate<>() {
      private Predicate<String> test = Regex.this::isIn;
      private int texts;

      @Override
      public boolean test(String text) {
        if (++texts == TEXTS_FOR_DFA && !plan.references() && LazyDfa.supports(automaton)) {
          test = new LazyDfa(automaton, test);
        }
        return test.test(text);
      }
    };
  }

  /// Returns the first match at or after `from`, or null.
  public @Nullable Match find(int[] text, int from) {
    StepBudget budget = new StepBudget();
    Simulation simulation = new Simulation(automaton, text, budget);
    int foldsBelow = !ignoreCase ? 0 : asciiOnly ? CharacterSet.ASCII_END : Integer.MAX_VALUE;
    Captures groups = new Captures(parts, captures, text, foldsBelow, budget);
    for (int start = from; start <= text.length; start++) {
      if (plan.references()) {
        Candidates ends =
            new Candidates(0, start, simulation.lengths(start, text.length), plan.greediness());
        for (int end = ends.next(); end >= 0; end = ends.next()) {
          if (groups.assign(plan, start, end)) {
            return groups.match(start, end);
          }
        }
      } else {
        int end = simulation.end(start, text.length, plan.greediness() == Greediness.SHORTEST);
        if (end >= 0 && groups.assign(plan, start, end)) {
          return groups.match(start, end);
        }
      }
    }
    return null;
  }
}
