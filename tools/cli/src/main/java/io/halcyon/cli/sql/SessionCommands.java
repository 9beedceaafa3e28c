package io.halcyon.cli.sql;

import io.halcyon.cli.output.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The backslash commands with which scripts and dumps control their run: variables, encoding,
/// database and restriction. Owned by one thread.
final class SessionCommands {
  static final Set<String> NAMES =
      Set.of(
          "\\c",
          "\\connect",
          "\\echo",
          "\\encoding",
          "\\restrict",
          "\\set",
          "\\unrestrict",
          "\\unset");

  /// Matches the connection string that a dump uses for a database name with special characters.
  private static final Pattern DATABASE_PARAMETER =
      Pattern.compile("dbname=(?:'((?:[^'\\\\]++|\\\\.)*+)'|([^\\s']+))", Pattern.DOTALL);

  private final Connection connection;
  private final ScriptState state;
  private final SqlRunner runner;
  private final Terminal terminal;

  SessionCommands(Connection connection, ScriptState state, SqlRunner runner, Terminal terminal) {
    this.connection = connection;
    this.state = state;
    this.runner = runner;
    this.terminal = terminal;
  }

  /// @param command one of {@link #NAMES}
  /// @throws IllegalArgumentException if its arguments are wrong
  void run(String command, String argument) {
    boolean keepsSemicolon = command.equals("\\set") || command.equals("\\echo");
    List<String> words =
        CommandArguments.split(
            keepsSemicolon ? argument : argument.replaceFirst(";$", ""), state.variables());
    switch (command) {
      case "\\c", "\\connect" -> connect(words);
      case "\\echo" -> echo(words);
      case "\\encoding" -> {
        if (words.isEmpty()) {
          terminal.out().println(state.encoding().current().name());
        } else {
          state.encoding().set(only(words));
        }
      }
      case "\\restrict" -> state.restrict(only(words));
      case "\\unrestrict" -> state.unrestrict(only(words));
      case "\\set" -> set(words);
      case "\\unset" -> state.variables().unset(only(words));
      default -> throw new IllegalArgumentException("unknown command");
    }
  }

  private static String only(List<String> words) {
    if (words.size() != 1) {
      throw new IllegalArgumentException("one argument is needed");
    }
    return words.getFirst();
  }

  private void echo(List<String> words) {
    boolean sameLine = !words.isEmpty() && words.getFirst().equals("-n");
    terminal
        .out()
        .print(
            String.join(" ", words.subList(sameLine ? 1 : 0, words.size()))
                + (sameLine ? "" : "\n"));
  }

  private void set(List<String> words) {
    if (words.isEmpty()) {
      state
          .variables()
          .all()
          .forEach((name, value) -> terminal.out().println(name + " = '" + value + "'"));
      return;
    }
    String name = words.getFirst();
    state.variables().set(name, String.join("", words.subList(1, words.size())));
    if (Variables.isDisplayOption(name)) {
      terminal.report("WARNING:  " + name + " does not change what halcyon sql prints");
    }
  }

  private void connect(List<String> arguments) {
    List<String> words = new ArrayList<>(arguments);
    words.remove("-reuse-previous=on");
    boolean sameUser =
        words.size() < 2
            || words.get(1).equals("-")
            || words.get(1).equals(connection.options().user());
    if (words.size() > 2 || !sameUser) {
      throw new IllegalArgumentException(
          "only the database can be changed, not the user or the router");
    }
    boolean same = words.isEmpty() || words.getFirst().equals("-");
    String database = same ? connection.options().database() : database(words.getFirst());
    connection.connect(database);
    state.encoding().reset();
    runner.tell(
        "You are now connected to "
            + (database.isEmpty() ? "the default database." : "database \"" + database + "\"."));
  }

  private static String database(String word) {
    String name = word.startsWith("\"") ? MetaCommands.unquoted(word).replace("\"\"", "\"") : word;
    Matcher parameter = DATABASE_PARAMETER.matcher(name);
    if (parameter.matches()) {
      return parameter.group(1) == null
          ? parameter.group(2)
          : parameter.group(1).replaceAll("\\\\(.)", "$1");
    }
    if (name.contains("=") || name.contains("://")) {
      throw new IllegalArgumentException("only the database can be changed; give its name");
    }
    return name;
  }
}
