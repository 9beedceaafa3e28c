package io.halcyon.cli.sql;

import io.halcyon.cli.sql.SqlLexer.Kind;
import io.halcyon.cli.sql.SqlLexer.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits the arguments of a backslash command as psql documents it: at blanks, with variables
/// replaced. Single quotes are removed and their escapes resolved; double quotes stay.
final class CommandArguments {
  private static final Pattern PART =
      Pattern.compile(
          "(?<blank>\\s++)|'(?<string>(?:[^'\\\\]++|\\\\.|'')*+)'|\"[^\"]*+\""
              + "|:(?<variable>[\\p{L}\\p{N}_]++|'[\\p{L}\\p{N}_]++'|\"[\\p{L}\\p{N}_]++\")"
              + "|(?<refused>['\"`\\\\])|.",
          Pattern.DOTALL);
  private static final Pattern ESCAPE =
      Pattern.compile("''|\\\\([0-7]{1,3}|x\\p{XDigit}{1,2}|.)", Pattern.DOTALL);

  private CommandArguments() {}

  /// @throws IllegalArgumentException if a quote is not closed, or the text needs a shell
  static List<String> split(String text, Variables variables) {
    List<String> arguments = new ArrayList<>();
    boolean begins = true;
    for (Matcher part = PART.matcher(text); part.find(); ) {
      boolean blank = part.group("blank") != null;
      if (!blank) {
        arguments.add((begins ? "" : arguments.removeLast()) + value(part, variables));
      }
      begins = blank;
    }
    return arguments;
  }

  private static String value(Matcher part, Variables variables) {
    if (part.group("refused") != null) {
      throw new IllegalArgumentException(
          switch (part.group()) {
            case "`" -> "shell commands in backquotes are not supported";
            case "\\" -> "write one command a line, and a backslash within single quotes as \\\\";
            default -> "a quote is not closed";
          });
    }
    if (part.group("string") != null) {
      return ESCAPE
          .matcher(part.group("string"))
          .replaceAll(escape ->
              Matcher.quoteReplacement(escape.group(1) == null ? "'" : escaped(escape.group(1))));
    }
    String name = part.group("variable");
    if (name == null) {
      return part.group();
    }
    Kind kind = "'\"".indexOf(name.charAt(0)) >= 0 ? Kind.QUOTED : Kind.WORD;
    String value = variables.substitute(new Token(kind, name));
    return value == null ? part.group() : value;
  }

  private static String escaped(String code) {
    if (code.matches("[0-7]+|x.+")) {
      int value =
          code.startsWith("x")
              ? Integer.parseInt(code.substring(1), 16)
              : Integer.parseInt(code, 8);
      if (value > 0x7F) {
        throw new IllegalArgumentException(
            "\\" + code + " is not ASCII; write the character itself");
      }
      return Character.toString(value);
    }
    int index = "ntrbf".indexOf(code);
    return index < 0 ? code : "\n\t\r\b\f".substring(index, index + 1);
  }
}
