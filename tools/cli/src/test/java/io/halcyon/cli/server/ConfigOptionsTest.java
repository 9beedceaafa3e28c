package io.halcyon.cli.server;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.halcyon.cli.HalcyonCommand;
import io.halcyon.cli.output.Terminal;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ConfigOptionsTest {
  private static final Pattern VARIABLE = Pattern.compile("(?<=\\$\\{env:)\\w+");

  @Test
  void aServerAcceptsTheVariablesOfAllCommands() {
    OutputStream none = OutputStream.nullOutputStream();
    try (Terminal terminal = Terminal.of(InputStream.nullInputStream(), none, none, false)) {
      Map<String, String> environment =
          variables(HalcyonCommand.line(terminal).setInterpolateVariables(false))
              .distinct()
              .collect(toMap(name -> name, _ -> "value"));

      assertThat(environment).containsKey("HALCYON_MIGRATE_SOURCE");
      assertThatCode(
              () -> new ConfigOptions().load(Set.of(ServerRole.NODE), environment, List.of()))
          .doesNotThrowAnyException();
    }
  }

  private static Stream<String> variables(CommandLine command) {
    return Stream.concat(
        command.getCommandSpec().options().stream()
            .flatMap(option -> VARIABLE.matcher(String.valueOf(option.defaultValue())).results())
            .map(MatchResult::group),
        command.getSubcommands().values().stream().flatMap(ConfigOptionsTest::variables));
  }
}
