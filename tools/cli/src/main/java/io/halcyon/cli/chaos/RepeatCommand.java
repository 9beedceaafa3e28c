package io.halcyon.cli.chaos;

import io.halcyon.chaos.cluster.Backend;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Writes the shell command that injects the same faults as a run.
final class RepeatCommand {
  private static final Set<String> LEFT_OUT = Set.of("--seed", "--backend", "--report");

  private RepeatCommand() {}

  static String of(ParseResult given, long seed, Backend backend) {
    StringBuilder line =
        new StringBuilder("halcyon chaos --seed " + seed + " --backend " + backend.title());
    for (OptionSpec option : given.matchedOptionsSet()) {
      if (!LEFT_OUT.contains(option.longestName())) {
        List<String> values = option.originalStringValues();
        for (String value :
            option.splitRegex().isEmpty() ? values : List.of(String.join(",", values))) {
          line.append(' ').append(option.longestName()).append(' ').append(quoted(value));
        }
      }
    }
    return line.toString();
  }

  private static String quoted(String word) {
    return word.matches("[A-Za-z0-9_./,:=+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
