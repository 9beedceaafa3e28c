package io.halcyon.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.output.Terminal;
import io.halcyon.core.testing.GeneratedFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.MethodParam;
import picocli.CommandLine.Model.OptionSpec;

/// Generates docs/reference/cli.md from the commands' picocli model.
class CliDocumentTest {
  /// The options of a mixin that this many commands use are listed only once.
  private static final int SHARED_BY_MIN = 4;

  private static final String HEAD =
      """
      # Command reference

      Every command prints its part of this page, with examples, for `--help`. The exit code is 0 on success, 1 on
      failure and 2 for a usage error. The launcher script also has `build`, `test`, `dist`, `install` and `jdk`; see
      [Contributing](../../CONTRIBUTING.md).

      | Command | Purpose |
      |---|---|
      """;

  private final StringBuilder page = new StringBuilder(HEAD);
  private final Map<Class<?>, List<ArgSpec>> sharedOptions = new LinkedHashMap<>();

  @Test
  void theReferenceIsFresh() throws IOException {
    OutputStream none = OutputStream.nullOutputStream();
    try (Terminal terminal = Terminal.of(InputStream.nullInputStream(), none, none, false)) {
      // Interpolation would put this machine's environment into the page.
      CommandSpec root =
          HalcyonCommand.line(terminal).setInterpolateVariables(false).getCommandSpec();
      List<CommandSpec> commands = descendants(root).toList();
      findSharedOptions(commands);

      for (CommandSpec command : children(root).toList()) {
        page.append(
            "| %s | %s |\n".formatted(link(command.qualifiedName()), cell(summary(command))));
      }
      commands.forEach(this::addCommand);
      addSharedOptions();
    }

    assertThat(page.toString().lines().filter(line -> line.contains("${")))
        .as("lines with variables")
        .isEmpty();
    GeneratedFile.assertFreshReference("cli.md", getClass(), page.toString());
  }

  private static String[] summary(CommandSpec command) {
    String[] header = command.usageMessage().header();
    return header.length > 0 ? header : command.usageMessage().description();
  }

  private static Stream<CommandSpec> children(CommandSpec command) {
    return command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(child -> !child.usageMessage().hidden());
  }

  private static Stream<CommandSpec> descendants(CommandSpec command) {
    return children(command).flatMap(child -> Stream.concat(Stream.of(child), descendants(child)));
  }

  /// Returns the parameters and then the options, without hidden ones, `--help` and `--version`.
  private static List<ArgSpec> arguments(CommandSpec command) {
    return Stream.<ArgSpec>concat(
            command.positionalParameters().stream(),
            command.options().stream().filter(each -> !each.usageHelp() && !each.versionHelp()))
        .filter(argument -> !argument.hidden())
        .toList();
  }

  private static Class<?> declaringClass(ArgSpec argument) {
    Object element = argument.userObject();
    Member member =
        element instanceof MethodParam parameter
            ? parameter.getDeclaringExecutable()
            : (Member) element;
    return member.getDeclaringClass();
  }

  private void findSharedOptions(List<CommandSpec> commands) {
    Map<Class<?>, List<List<ArgSpec>>> uses = new LinkedHashMap<>();
    for (CommandSpec command : commands) {
      Map<Class<?>, List<ArgSpec>> byClass = new LinkedHashMap<>();
      arguments(command).stream()
          .filter(ArgSpec::isOption)
          .forEach(option ->
              byClass.computeIfAbsent(declaringClass(option), _ -> new ArrayList<>()).add(option));
      byClass.forEach(
          (type, options) -> uses.computeIfAbsent(type, _ -> new ArrayList<>()).add(options));
    }
    uses.forEach((type, all) -> {
      boolean sameEverywhere = all.stream().map(CliDocumentTest::rows).distinct().count() == 1;
      if (all.size() >= SHARED_BY_MIN && sameEverywhere) {
        sharedOptions.put(type, all.getFirst());
      }
    });
  }

  private boolean isShared(ArgSpec argument) {
    return argument.isOption() && sharedOptions.containsKey(declaringClass(argument));
  }

  private void addCommand(CommandSpec command) {
    boolean topLevel = command.parent().parent() == null;
    page.append(topLevel ? "\n## " : "\n### ").append(command.qualifiedName()).append("\n\n");
    page.append("`").append(synopsis(command)).append("`\n");
    if (command.aliases().length > 0) {
      page.append("\nAlso called `").append(String.join("`, `", command.aliases())).append("`.\n");
    }
    addText(command.usageMessage().header());
    addText(command.usageMessage().description());
    List<ArgSpec> arguments = arguments(command);
    addTable(arguments.stream().filter(argument -> !isShared(argument)).toList());
    String shared =
        arguments.stream()
            .filter(this::isShared)
            .map(this::sharedLink)
            .distinct()
            .collect(joining(", "));
    if (!shared.isEmpty()) {
      page.append("\nAlso: ").append(shared).append(".\n");
    }
  }

  private String sharedLink(ArgSpec option) {
    Class<?> mixin = declaringClass(option);
    return sharedOptions.getOrDefault(mixin, List.of()).size() == 1
        ? "[`%s`](#shared-options)".formatted(((OptionSpec) option).longestName())
        : link(title(mixin));
  }

  /// Mixins of one option share the first table; each other mixin has a heading.
  private void addSharedOptions() {
    Map<String, ArgSpec> singles = new LinkedHashMap<>();
    sharedOptions.values().stream()
        .filter(options -> options.size() == 1)
        .forEach(options -> singles.putIfAbsent(rows(options), options.getFirst()));
    assertThat(singles.values().stream().map(CliDocumentTest::label)).doesNotHaveDuplicates();
    page.append("\n## Shared options\n");
    addTable(List.copyOf(singles.values()));
    sharedOptions.forEach((mixin, options) -> {
      if (options.size() > 1) {
        page.append("\n### ").append(title(mixin)).append('\n');
        addTable(options);
      }
    });
  }

  private static String synopsis(CommandSpec command) {
    List<ArgSpec> arguments = arguments(command);
    List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
    if (arguments.stream().anyMatch(argument -> argument.isOption() && !isRequired(argument))) {
      words.add("[OPTIONS]");
    }
    arguments.stream()
        .filter(argument -> argument.isOption() && isRequired(argument))
        .forEach(
            option -> words.add(((OptionSpec) option).longestName() + " " + option.paramLabel()));
    for (ArgSpec parameter : command.positionalParameters()) {
      String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
      words.add(parameter.arity().min() == 0 ? "[" + label + "]" : label);
    }
    if (!command.subcommands().isEmpty()) {
      words.add(arguments.isEmpty() ? "COMMAND" : "[COMMAND]");
    }
    return String.join(" ", words);
  }

  /// An option of a group is required only within that group.
  private static boolean isRequired(ArgSpec option) {
    return option.required() && option.group() == null;
  }

  /// Adds paragraphs. Indented lines are aligned by hand, so they become a code block.
  private void addText(String[] lines) {
    boolean inBlock = false;
    String separator = "\n";
    for (String line : expand(lines).lines().filter(each -> !each.isBlank()).toList()) {
      boolean indented = line.startsWith(" ");
      if (indented != inBlock) {
        page.append(indented ? "\n```text\n" : "```\n\n");
        inBlock = indented;
      } else {
        page.append(separator);
      }
      page.append(indented ? line : escape(line)).append('\n');
      separator = "";
    }
    page.append(inBlock ? "```\n" : "");
  }

  private void addTable(List<ArgSpec> arguments) {
    if (!arguments.isEmpty()) {
      page.append("\n| Option | Description |\n|---|---|\n").append(rows(arguments));
    }
  }

  private static String rows(List<ArgSpec> arguments) {
    return arguments.stream()
        .map(
            each -> "| `%s` | %s |\n".formatted(label(each).replace("|", "\\|"), description(each)))
        .collect(joining());
  }

  private static String label(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option)) {
      return argument.paramLabel();
    }
    String names = String.join(", ", option.names());
    if (option.arity().max() == 0 || option.negatable()) {
      return names;
    }
    return names + (option.arity().min() == 0 ? "[=%s]" : " %s").formatted(option.paramLabel());
  }

  private static String description(ArgSpec argument) {
    String value = argument.defaultValueString();
    Iterable<String> choices = argument.completionCandidates();
    String text =
        cell(
            String.join(" ", argument.description())
                .replace("${DEFAULT-VALUE}", value)
                .replace(
                    "${COMPLETION-CANDIDATES}", choices == null ? "" : String.join(", ", choices)));
    assertThat(text).as("the description of %s", argument).isNotEmpty();
    boolean showsDefault =
        argument.command().usageMessage().showDefaultValues()
            && argument.arity().max() > 0
            && !value.matches("null|\\[]|\\$\\{.*:-}|");
    return showsDefault
        ? text + " Default: `" + cell(value.replaceAll("^\\[|]$", "")) + "`."
        : text;
  }

  private static String cell(String... lines) {
    return escape(expand(lines)).replace("|", "\\|").replaceAll("\\s+", " ").strip();
  }

  /// Applies picocli's format specifiers, and replaces each variable by its fallback.
  private static String expand(String[] lines) {
    return Arrays.stream(lines)
        .map(line -> line.replace("%n", "\n").replace("%%", "%"))
        .collect(joining("\n"))
        .replaceAll("\\$\\{env:\\w+:-([^}]*)}", "$1");
  }

  /// Escapes Markdown's special characters outside code spans.
  private static String escape(String text) {
    return text.replaceAll("[\\\\*<](?=[^`]*(`[^`]*`[^`]*)*$)", "\\\\$0");
  }

  /// Turns `TlsOptions` into "TLS options".
  private static String title(Class<?> mixin) {
    String words =
        mixin
            .getSimpleName()
            .replaceFirst("Options?(Mixin)?$", "")
            .replaceAll("(?<=.)[A-Z]", " $0");
    String subject = words.charAt(0) + words.substring(1).toLowerCase(Locale.ROOT);
    return (subject.matches("Tls|Kv") ? subject.toUpperCase(Locale.ROOT) : subject) + " options";
  }

  private static String link(String heading) {
    return "[%s](#%s)".formatted(heading, heading.toLowerCase(Locale.ROOT).replace(' ', '-'));
  }
}
