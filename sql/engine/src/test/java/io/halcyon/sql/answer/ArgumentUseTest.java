package io.halcyon.sql.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// No built-in function or operator ignores an argument: for each there are two calls that differ
/// in it alone, and have different outcomes. A new function may need lines in the resources of
/// `arguments`: values in `samples.txt`, a query in `queries.txt`, or a reason in `exempt.txt`.
class ArgumentUseTest {
  private static final int ATTEMPTS = 60;
  private static final List<ArgumentRule> EXEMPT = ArgumentRule.read("exempt.txt");

  private final SessionRunner session = new SessionRunner();

  @Test
  @Tag("slow")
  void everyArgumentCanChangeTheOutcome() {
    session.run(BuiltInCall.SCHEMA);
    List<String> ignored = new ArrayList<>();
    for (BuiltInCall call : BuiltInCall.all()) {
      for (int i = 0; i < call.types().size(); i++) {
        int index = i;
        if (!Lists.any(EXEMPT, rule -> rule.matches(call, index)) && !changesOutcome(call, index)) {
          ignored.add("argument %d of %s".formatted(index + 1, call));
        }
      }
    }
    assertThat(ignored).isEmpty();
  }

  @Test
  void everyExemptionNamesAnArgument() {
    List<BuiltInCall> calls = BuiltInCall.all();
    assertThat(EXEMPT)
        .allMatch(rule ->
            Lists.any(
                calls,
                call ->
                    IntStream.range(0, call.types().size()).anyMatch(i -> rule.matches(call, i))));
  }

  /// Tries the first samples of the other arguments, and then random ones.
  private boolean changesOutcome(BuiltInCall call, int index) {
    List<List<String>> samples =
        IntStream.range(0, call.types().size()).mapToObj(call::samples).toList();
    assertThat(samples).as("the samples of %s", call).noneMatch(List::isEmpty);
    RandomGenerator random = Randomness.seeded(1);
    Set<List<String>> tried = new HashSet<>();
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      List<String> arguments = new ArrayList<>();
      for (List<String> each : samples) {
        arguments.add(each.get(attempt == 0 ? 0 : random.nextInt(each.size())));
      }
      arguments.set(index, samples.get(index).getFirst());
      if (tried.add(List.copyOf(arguments))
          && differs(call, arguments, index, samples.get(index))) {
        return true;
      }
    }
    return false;
  }

  /// Two errors prove nothing, and neither does a result that changes by itself.
  private boolean differs(
      BuiltInCall call, List<String> arguments, int index, List<String> values) {
    String query = call.query(arguments);
    Answer first = session.ask(query);
    for (String value : values.subList(1, values.size())) {
      arguments.set(index, value);
      Answer other = session.ask(call.query(arguments));
      if (!other.equals(first) && (first.error() == null || other.error() == null)) {
        return first.equals(session.ask(query));
      }
    }
    return false;
  }
}
