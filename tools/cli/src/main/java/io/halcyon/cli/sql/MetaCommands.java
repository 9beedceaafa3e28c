package io.halcyon.cli.sql;

import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The shell's commands that begin with a backslash: a selection of psql's. Owned by one thread.
final class MetaCommands {
  static final List<String> NAMES =
      List.of(
          "\\?",
          "\\connect",
          "\\conninfo",
          "\\copy",
          "\\d",
          "\\di",
          "\\dn",
          "\\ds",
          "\\dt",
          "\\dv",
          "\\echo",
          "\\encoding",
          "\\format",
          "\\g",
          "\\i",
          "\\ir",
          "\\l",
          "\\q",
          "\\set",
          "\\timing",
          "\\unset",
          "\\x");

  private final SqlRunner runner;
  private final SessionCommands sessionCommands;
  private final Terminal terminal;
  private final String where;

  /// @param where the routers, for `\conninfo`
  MetaCommands(SqlRunner runner, SessionCommands sessionCommands, Terminal terminal, String where) {
    this.runner = runner;
    this.sessionCommands = sessionCommands;
    this.terminal = terminal;
    this.where = where;
  }

  static boolean isQuit(String line) {
    return Stream.of("\\q", "\\quit", "quit", "exit").anyMatch(line.strip()::equalsIgnoreCase);
  }

  /// Runs a command that neither includes nor copies a file.
  ///
  /// @param command the command, including its backslash
  /// @return whether the command succeeded; on failure the error has been printed
  boolean run(String command, String argument) throws IOException {
    if (SessionCommands.NAMES.contains(command)) {
      sessionCommands.run(command, argument);
      return true;
    }
    return dispatch(command, argument.replaceFirst(";$", "").strip());
  }

  private boolean dispatch(String command, String argument) throws IOException {
    PrintStream out = terminal.out();
    return switch (command) {
      case "\\d" -> argument.isEmpty() ? list("rvS") : describe(argument);
      case "\\dt" -> list("r");
      case "\\dv" -> list("v");
      case "\\di" -> list("i");
      case "\\ds" -> list("S");
      case "\\dn" -> query(CatalogQueries.SCHEMAS);
      case "\\l" -> query(CatalogQueries.DATABASES);
      case "\\x" ->
          say("Expanded display is " + (runner.switchExpanded(argument) ? "on." : "off."));
      case "\\timing" -> say("Timing is " + (runner.switchTiming(argument) ? "on." : "off."));
      case "\\format" -> format(argument);
      case "\\conninfo" ->
          say(
              "Connected to "
                  + where
                  + ", server "
                  + runner.session().settings().get("server_version"));
      case "\\?" -> {
        help(out);
        yield true;
      }
      default -> {
        terminal.err().println("invalid command " + command + "; \\? lists the commands");
        yield false;
      }
    };
  }

  private static void help(PrintStream out) {
    out.println(
        """
        \\d              tables, views and sequences
        \\d NAME         columns, indexes and constraints of one
        \\dt \\dv \\di \\ds  tables, views, indexes, sequences
        \\dn  \\l         schemas, databases
        \\x              rows as lines of columns, on or off
        \\timing         how long statements take, on or off
        \\format FORMAT  table, csv, spreadsheet (CSV in which formulas are text) or json
        \\g              ends a statement, as a semicolon does; alone, repeats the last one
        \\i FILE         runs a script; \\ir FILE, relative to the current script
        \\c DATABASE     connects to another database
        \\encoding NAME  encoding of scripts and of \\copy files
        \\set NAME VALUE a variable, used as :NAME, :'NAME' or :"NAME"; \\unset NAME
        \\echo TEXT      prints its arguments
        \\copy T FROM 'FILE' [WITH (...)]   a file of this machine into a table; also TO 'FILE'
        \\conninfo       what is at the other end
        \\q              ends the shell, as do Ctrl-D, exit and quit

        A statement ends with a semicolon. Ctrl-C cancels what runs. TAB completes words of SQL, tables and
        columns.\
        """);
  }

  private boolean say(String text) {
    terminal.out().println(text);
    return true;
  }

  private boolean format(String argument) {
    for (SqlFormat format : SqlFormat.values()) {
      if (format.name().equalsIgnoreCase(argument)) {
        runner.format(format);
        return true;
      }
    }
    terminal.err().println("there are the formats table, csv, spreadsheet and json");
    return false;
  }

  private boolean list(String kinds) throws IOException {
    return query(CatalogQueries.relations(kinds));
  }

  private boolean query(String sql) throws IOException {
    runner.run(sql);
    return true;
  }

  static String unquoted(String name) {
    boolean quoted =
        name.length() > 1
            && ((name.startsWith("\"") && name.endsWith("\""))
                || (name.startsWith("'") && name.endsWith("'")));
    return quoted ? name.substring(1, name.length() - 1) : name;
  }

  private boolean describe(String argument) {
    String[] parts = argument.split("\\.", 2);
    String schema = parts.length == 2 ? folded(parts[0]) : "";
    String name = folded(parts[parts.length - 1]);
    SqlSession session = runner.session();
    List<SqlRow> found = session.query(CatalogQueries.FIND, name, schema);
    if (found.isEmpty()) {
      terminal.err().println("Did not find any relation named \"" + argument + "\".");
      return false;
    }
    for (SqlRow each : found) {
      describe(session, each);
    }
    return true;
  }

  private static String folded(String name) {
    return name.startsWith("\"") ? unquoted(name) : name.toLowerCase(Locale.ROOT);
  }

  private void describe(SqlSession session, SqlRow relation) {
    long oid = relation.getLong("oid");
    PrintStream out = terminal.out();
    String kind =
        switch (String.valueOf(relation.getString("kind"))) {
          case "r" -> "Table";
          case "v" -> "View";
          case "i" -> "Index";
          case "S" -> "Sequence";
          default -> "Relation";
        };
    String name = relation.getString("schema") + "." + relation.getString("name");
    out.println(kind + " \"" + ControlCharacters.oneLine(name) + '"');
    List<SqlRow> columns = session.query(CatalogQueries.COLUMNS, oid);
    if (!columns.isEmpty()) {
      TablePrinter printer = new TablePrinter(columns.getFirst().columns(), out);
      columns.forEach(printer::row);
      printer.endWithoutCount();
    }
    section(session, "Indexes:", CatalogQueries.INDEXES, oid);
    section(session, "Check constraints:", CatalogQueries.CHECKS, oid);
    section(session, "Foreign-key constraints:", CatalogQueries.FOREIGN_KEYS, oid);
    section(session, "Referenced by:", CatalogQueries.REFERENCED_BY, oid);
    if (kind.equals("View")) {
      section(session, "View definition:", CatalogQueries.VIEW, oid);
    }
    out.println();
  }

  private void section(SqlSession session, String title, String sql, long oid) {
    List<SqlRow> rows = session.query(sql, oid);
    if (!rows.isEmpty()) {
      terminal.out().println(title);
      rows.forEach(row -> terminal.out().println("    " + row.getString("line")));
    }
  }
}
