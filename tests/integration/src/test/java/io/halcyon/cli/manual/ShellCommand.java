package io.halcyon.cli.manual;

import io.halcyon.cli.manual.Page.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A call of `halcyon` in a shell block. Variables are not expanded, and redirections are dropped.
///
/// @param line where it begins in its page
record ShellCommand(int line, List<String> arguments) {
  private static final Pattern TOKEN =
      Pattern.compile(
          "#.*|\\d?[<>]+&? *[^\\s|;&()]*|(?<separator>[|;&()\\n])"
              + "|(?<word>(?:'[^']*'|\"(?:\\\\.|[^\"\\\\])*+\"|[^\\s|;&()<>'\"\\\\])++)|\\\\\\n");
  private static final Pattern QUOTED = Pattern.compile("'([^']*)'|\"((?:\\\\.|[^\"\\\\])*+)\"");
  private static final Pattern PROGRAM = Pattern.compile("(\\./|bin/)?halcyon");

  /// Returns the calls of an `sh` block, or those after a prompt in a `console` block.
  static List<ShellCommand> in(Block block) {
    String script = block.info().equals("console") ? typed(block) : block.text() + "\n";
    List<ShellCommand> commands = new ArrayList<>();
    List<String> words = new ArrayList<>();
    int start = 0;
    Matcher token = TOKEN.matcher(script);
    while (token.find()) {
      String word = token.group("word");
      if (word != null && !(words.isEmpty() && word.matches("\\w+=.*|do|then"))) {
        start = words.isEmpty() ? token.start() : start;
        words.add(unquoted(word));
      } else if (token.group("separator") != null) {
        if (!words.isEmpty() && PROGRAM.matcher(words.getFirst()).matches()) {
          int index = (int) script.substring(0, start).chars().filter(c -> c == '\n').count();
          commands.add(
              new ShellCommand(block.line(index), List.copyOf(words.subList(1, words.size()))));
        }
        words.clear();
      }
    }
    return commands;
  }

  /// Returns a transcript without its prompts, and with its output lines left empty.
  private static String typed(Block transcript) {
    var script = new StringBuilder();
    boolean continued = false;
    for (String line : transcript.lines()) {
      String input = continued ? line : line.startsWith("$ ") ? line.substring(2) : "";
      script.append(input).append('\n');
      continued = input.endsWith("\\");
    }
    return script.toString();
  }

  private static String unquoted(String word) {
    return QUOTED
        .matcher(word)
        .replaceAll(quoted ->
            Matcher.quoteReplacement(
                quoted.group(1) != null
                    ? quoted.group(1)
                    : quoted.group(2).replaceAll("\\\\([\"\\\\$])", "$1")));
  }
}
