package io.halcyon.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.HalcyonCommand;
import io.halcyon.cli.output.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The commands and flags in the shell blocks of all Markdown files exist. Nothing is run.
@Tag("smoke")
class ManualCommandsTest {
  /// The launcher script handles these before Java starts.
  private static final Set<String> LAUNCHER_COMMANDS =
      Set.of("archive-classes", "build", "dist", "install", "jdk", "test");

  @Test
  void commandsAndFlagsExist() throws IOException {
    assertThat(problems(Repository.pages())).isEmpty();
  }

  @Test
  void anUnknownCommandOrFlagIsReportedWithItsLine() {
    Page page =
        Page.parse(
            "sample.md",
            """
            ```sh
            halcyon kv put 'a | b' "--c d" --ttl 1m > log  # halcyon none
            value=$(./halcyon kv fetch a)
            echo a | bin/halcyon sql \\
              --none
            ```
            """);

    assertThat(problems(List.of(page)))
        .containsExactly(
            "sample.md:3: halcyon kv has no command fetch",
            "sample.md:4: halcyon sql has no flag --none");
  }

  private static List<String> problems(List<Page> pages) {
    List<String> problems = new ArrayList<>();
    OutputStream ignored = OutputStream.nullOutputStream();
    try (Terminal terminal = Terminal.of(InputStream.nullInputStream(), ignored, ignored, false)) {
      CommandSpec root = HalcyonCommand.line(terminal).getCommandSpec();
      for (Page page : pages) {
        page.blocks("sh", "console").stream()
            .flatMap(block -> ShellCommand.in(block).stream())
            .forEach(command ->
                unknownWord(root, command.arguments())
                    .ifPresent(problem -> problems.add(page.at(command.line(), problem))));
      }
    }
    return problems;
  }

  /// Walks the command tree instead of parsing, because values may be variables or placeholders.
  private static Optional<String> unknownWord(CommandSpec root, List<String> arguments) {
    if (!arguments.isEmpty() && LAUNCHER_COMMANDS.contains(arguments.getFirst())) {
      return Optional.empty();
    }
    CommandSpec command = root;
    Iterator<String> words = arguments.iterator();
    while (words.hasNext()) {
      String word = words.next();
      CommandLine subcommand = command.subcommands().get(word);
      if (subcommand != null) {
        command = subcommand.getCommandSpec();
      } else if (word.equals("--")) {
        break;
      } else if (word.matches("--?[a-zA-Z][\\w.-]*(=.*)?")) {
        String[] flag = word.split("=", 2);
        OptionSpec option = command.optionsMap().get(flag[0]);
        if (option == null) {
          option = command.negatedOptionsMap().get(flag[0]);
        }
        if (option == null && command.unmatchedArgsBindings().isEmpty()) {
          return Optional.of(command.qualifiedName() + " has no flag " + flag[0]);
        }
        if (option != null && option.arity().min() > 0 && flag.length == 1 && words.hasNext()) {
          words.next();
        }
      } else if (!command.subcommands().isEmpty() && command.positionalParameters().isEmpty()) {
        return Optional.of(command.qualifiedName() + " has no command " + word);
      }
    }
    return Optional.empty();
  }
}
