package io.halcyon.cli.sql;

import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlNotice;
import java.io.PrintStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Prints statement errors in psql's format. Stateless.
final class SqlErrors {
  private static final int LINE_WIDTH_MAX = 70;
  private static final int BEFORE_MAX = 40;
  private static final Pattern LINE_END = Pattern.compile("\r\n?|\n");
  private static final Pattern COPY_LINE =
      Pattern.compile("(?m)^COPY .*?, line (\\d{1,18})(?:[,:]|$)");

  private SqlErrors() {}

  /// @param sql the text that the error's position is in
  static void print(SqlException error, String sql, Terminal terminal) {
    terminal.report("ERROR:  " + ControlCharacters.oneLine(error.text()));
    PrintStream err = terminal.err();
    if (error.position() > 0 && !sql.isEmpty()) {
      place(offset(error, sql), sql, err);
    }
    error.detail().ifPresent(detail -> terminal.report("DETAIL:  " + detail));
    error.hint().ifPresent(hint -> terminal.report("HINT:  " + hint));
    error.context().ifPresent(context -> terminal.report("CONTEXT:  " + context));
    if (!error.text().contains(error.sqlState())) {
      err.println("SQLSTATE:  " + error.sqlState());
    }
  }

  static void print(SqlNotice notice, Terminal terminal) {
    terminal.report(notice.severity() + ":  " + notice.message());
  }

  /// Returns the script line of an error.
  ///
  /// @param firstLine the line on which the statement begins
  /// @param dataLine the line on which its `COPY` data begins; 0 if the script has none
  static long line(SqlException error, String sql, long firstLine, long dataLine) {
    Matcher row = COPY_LINE.matcher(error.context().orElse(""));
    if (dataLine > 0 && row.find()) {
      return dataLine + Long.parseLong(row.group(1)) - 1;
    }
    return firstLine + (error.position() > 0 ? lineEnds(sql, offset(error, sql)) : 0);
  }

  private static int offset(SqlException error, String sql) {
    return sql.offsetByCodePoints(
        0, Math.min(error.position() - 1, sql.codePointCount(0, sql.length())));
  }

  private static long lineEnds(String sql, int before) {
    return LINE_END.matcher(sql).region(0, before).results().count();
  }

  private static void place(int at, String sql, PrintStream err) {
    int start = Math.max(sql.lastIndexOf('\n', at - 1), sql.lastIndexOf('\r', at - 1)) + 1;
    long number = lineEnds(sql, start) + 1;
    String before = shown(sql.substring(start, at));
    String line = before + shown(sql.substring(at).lines().findFirst().orElse(""));
    int column = before.length();
    String dots = "";
    if (column > BEFORE_MAX) {
      line = line.substring(column - BEFORE_MAX);
      column = BEFORE_MAX;
      dots = "...";
    }
    if (line.length() > LINE_WIDTH_MAX) {
      line = line.substring(0, LINE_WIDTH_MAX) + "...";
    }
    String title = "LINE " + number + ": " + dots;
    err.println(title + line);
    err.println(" ".repeat(title.length() + Cells.width(line.substring(0, column))) + "^");
  }

  private static String shown(String sql) {
    return ControlCharacters.oneLine(sql.replace('\t', ' '));
  }
}
