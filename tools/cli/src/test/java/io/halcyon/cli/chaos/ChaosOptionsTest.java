package io.halcyon.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.cluster.Backend;
import io.halcyon.cli.HalcyonCommand;
import io.halcyon.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

class ChaosOptionsTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final CommandLine line =
      HalcyonCommand.line(
          Terminal.of(InputStream.nullInputStream(), printed, printed, false), "chaos");

  @Test
  void theCommandThatRepeatsARunQuotesTheUsersText() {
    CommandLine.ParseResult given =
        line.parseArgs(
            "chaos",
            "--run=echo 'a, b' $HOME",
            "--nemesis=kill,pause",
            "--set=node.a=1",
            "--set=node.b=x y",
            "--report=/tmp/r");

    assertThat(RepeatCommand.of(given.subcommand(), 5, Backend.LOCAL))
        .isEqualTo(
            "halcyon chaos --seed 5 --backend local --run 'echo '\\''a, b'\\'' $HOME'"
                + " --nemesis kill,pause --set node.a=1 --set 'node.b=x y'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --check=                           | --check: the command is empty
          --fault-duration=2h                | --fault-duration must be 500ms to 1h
          --command-timeout=0s               | --command-timeout must be positive
          --workload=none,bank               | or none alone
          --run=true --grow-to=5             | --grow-to needs built-in workloads
          --backend=local --nemesis=loss     | needs the backend containers or netns
          """)
  void aWrongOptionIsNamedBeforeAnythingStarts(String arguments, String message) {
    assertThat(line.execute(("chaos " + arguments).split(" ", -1))).isEqualTo(2);
    assertThat(printed.toString(StandardCharsets.UTF_8)).contains(message);
  }

  @Test
  void theOperatorsCommandsIgnoreTheCallersConnectionSettings() {
    List<String> names = List.of("--router", "--tls-ca", "--tls-cert", "--tls-key", "--user");
    CommandSpec spec = CommandSpec.wrapWithoutInspection((Runnable) () -> {});
    names.forEach(name ->
        spec.addOption(
            OptionSpec.builder(name).type(String.class).defaultValue("inherited").build()));

    var _ = new InProcessCommands((_, _) -> new CommandLine(spec)).run("r1:7400");

    assertThat(names.stream().map(name -> spec.findOption(name).<String>getValue()))
        .containsExactly("r1:7400", "", "", "", "");
  }
}
