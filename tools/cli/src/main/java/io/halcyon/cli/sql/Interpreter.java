package io.halcyon.cli.sql;

import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.output.Terminal;
import io.halcyon.cli.sql.ScriptReader.Item;
import io.halcyon.client.SqlException;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.StrictFiles;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Runs scripts: sends their statements to the {@link SqlRunner} and their backslash commands to
/// {@link MetaCommands}, follows includes, and reports each error with its file and line. Owned by
/// one thread.
final class Interpreter {
  private static final int INCLUDE_DEPTH_MAX = 32;

  private final SqlRunner runner;
  private final MetaCommands commands;
  private final ScriptState state;
  private final Terminal terminal;
  private int depth;
  private @Nullable TextInput standardInput;

  /// Set when continuing would run statements in the wrong database or misread the script.
  private boolean aborted;

  private boolean quit;
  private @Nullable String lastStatement;

  /// @param routers the addresses that `\conninfo` shows
  Interpreter(
      Connection connection,
      ScriptState state,
      Terminal terminal,
      SqlFormat format,
      boolean timing,
      List<String> routers) {
    this.runner = new SqlRunner(connection, state, terminal, format, timing);
    this.commands =
        new MetaCommands(
            runner,
            new SessionCommands(connection, state, runner, terminal),
            terminal,
            String.join(",", routers));
    this.state = state;
    this.terminal = terminal;
  }

  /// Returns whether further scripts are run after one that has failed.
  boolean continuesAfterError() {
    return !aborted
        && !runner.session().isClosed()
        && !state.variables().isOn(Variables.ON_ERROR_STOP);
  }

  /// Runs the text of an argument. Copy data follows in it or, if nothing does, on standard input.
  ///
  /// @return whether everything worked, here as in the other methods
  boolean runText(String text) throws IOException {
    return new Run(TextInput.of(text), null, null, encoding -> lines(standardInput(), encoding))
        .all();
  }

  /// Runs what was typed in the shell.
  boolean runTyped(String text, Copier.InlineData typedData) throws IOException {
    aborted = false;
    return new Run(TextInput.of(text), null, null, typedData).all();
  }

  boolean runStandardInput() throws IOException {
    return new Run(standardInput(), "standard input", null, null).all();
  }

  /// Runs the statements and commands that begin on the next line of standard input, which the
  /// caller reads too. A statement and its copy data may continue on further lines.
  boolean runNextLine(TextInput input) throws IOException {
    standardInput = input;
    Run run = new Run(input, "standard input", null, null);
    run.script.endAfterLine(input.line());
    return run.all();
  }

  /// Returns whether `\q` has ended a script other than an included file.
  boolean hasQuit() {
    return quit;
  }

  boolean runFile(Path file) throws IOException {
    if (!Files.isReadable(file) || StrictFiles.isDirectory(file)) {
      terminal.report("error: " + file + " cannot be read");
      return false;
    }
    if (depth == INCLUDE_DEPTH_MAX) {
      aborted = true;
      throw new IllegalArgumentException("includes nest deeper than " + INCLUDE_DEPTH_MAX);
    }
    depth++;
    try (TextInput input = new TextInput(Files.newInputStream(file))) {
      return new Run(input, file.toString(), file, null).all();
    } finally {
      depth--;
    }
  }

  private TextInput standardInput() {
    if (standardInput == null) {
      standardInput = new TextInput(terminal.in());
    }
    return standardInput;
  }

  private static CopyLines lines(TextInput input, Charset encoding) {
    input.declare(encoding);
    return CopyLines.of(input, true);
  }

  /// The execution of one script.
  private final class Run {
    private final ScriptReader script;
    private final @Nullable String name;
    private final @Nullable Path file;
    private final Copier.@Nullable InlineData laterData;

    /// The line on which the current statement's copy data begins; 0 if it has none in the script.
    private long dataLine;

    /// @param name for errors; null if the user sees all of the text anyway
    /// @param laterData for a copy at the very end of the script
    Run(
        TextInput input,
        @Nullable String name,
        @Nullable Path file,
        Copier.@Nullable InlineData laterData) {
      this.script = new ScriptReader(input, state.variables());
      this.name = name;
      this.file = file;
      this.laterData = laterData;
    }

    boolean all() throws IOException {
      boolean good = true;
      try {
        for (Item item = next(); item != null; item = next()) {
          if (quits(item)) {
            quit = depth == 0;
            break;
          }
          boolean worked = attempt(item);
          good &= worked;
          if ((!worked && !continuesAfterError()) || runner.session().isClosed()) {
            return false;
          }
        }
      } catch (InvalidInputException e) {
        aborted = true;
        terminal.report("error: " + (name == null ? "" : name + ": ") + e.getMessage());
        return false;
      }
      return good;
    }

    private @Nullable Item next() throws IOException {
      script.input().declare(state.encoding().current());
      return script.next();
    }

    private boolean quits(Item item) {
      return MetaCommands.isQuit(item.text()) && !(item.isCommand() && state.isRestricted());
    }

    private boolean attempt(Item item) throws InvalidInputException {
      dataLine = 0;
      long line = item.line();
      try {
        if (item.isCommand() ? command(item.text()) : statement(item.text())) {
          return true;
        }
      } catch (InvalidInputException e) {
        throw e;
      } catch (SqlException e) {
        String sql = item.isCommand() ? "" : item.text();
        SqlErrors.print(e, sql, terminal);
        line = SqlErrors.line(e, sql, line, dataLine);
      } catch (HalcyonException e) {
        locate(line);
        throw e;
      } catch (IOException | IllegalArgumentException e) {
        String command = item.isCommand() ? item.text().split("\\s", 2)[0] + ": " : "";
        String missing = e instanceof NoSuchFileException ? "no such file: " : "";
        terminal.report("error: " + command + missing + e.getMessage());
        // After a refused encoding, the rest would be decoded wrongly or copy data be run as SQL.
        aborted |=
            e instanceof IllegalArgumentException
                && (!item.isCommand() || command.toLowerCase(Locale.ROOT).startsWith("\\copy"));
      } finally {
        terminal.flush();
      }
      locate(line);
      return false;
    }

    private void locate(long line) {
      if (name != null) {
        terminal.report("AT:  " + name + ", line " + line);
      }
    }

    private boolean statement(String sql) throws IOException {
      lastStatement = sql;
      Optional<CopyStatement> copy =
          CopyStatement.of(sql).filter(CopyStatement::usesStandardStream);
      if (copy.isPresent()) {
        runner.copy(copy.get(), encoding -> data(encoding, true));
      } else {
        runner.run(sql);
      }
      return true;
    }

    private CopyLines data(Charset encoding, boolean afterStatement) throws IOException {
      if (afterStatement) {
        script.finishLine();
      }
      script.input().declare(encoding);
      if (laterData != null && script.input().peek() < 0) {
        return laterData.open(encoding);
      }
      dataLine = script.input().line();
      return lines(script.input(), encoding);
    }

    private boolean command(String text) throws IOException {
      String[] words = text.split("\\s+", 2);
      // As in psql, this is the only command that has any case.
      String command = words[0].replaceFirst(";$", "").replaceFirst("(?i)^\\\\copy$", "\\\\copy");
      String argument = words.length > 1 ? words[1] : "";
      state.requireAllowed(command);
      return switch (command) {
        case "\\i", "\\include" -> runFile(included(argument));
        case "\\ir", "\\include_relative" ->
            runFile(file == null ? included(argument) : file.resolveSibling(included(argument)));
        case "\\copy" -> copy(argument.replaceFirst(";$", ""));
        case "\\g" -> {
          if (!argument.isEmpty()) {
            throw new IllegalArgumentException("files, pipes and options are not supported");
          }
          yield lastStatement == null || statement(lastStatement);
        }
        case "\\c", "\\connect", "\\encoding" -> {
          aborted = true;
          boolean worked = commands.run(command, argument);
          aborted = !worked;
          yield worked;
        }
        default -> commands.run(command, argument);
      };
    }

    private boolean copy(String argument) throws IOException {
      String usage = "write \\copy TABLE FROM 'FILE' [WITH (...)], or TO 'FILE'";
      runner.copy(
          CopyStatement.of("COPY " + argument)
              .orElseThrow(() -> new IllegalArgumentException(usage)),
          encoding -> data(encoding, false));
      return true;
    }

    /// Returns the file of an include; its name may have blanks without being quoted.
    private Path included(String argument) {
      String name = argument.replaceFirst(";$", "").strip();
      if (name.startsWith(":")) {
        List<String> words = CommandArguments.split(name, state.variables());
        name = String.join(" ", words);
      }
      return Path.of(MetaCommands.unquoted(name));
    }
  }
}
