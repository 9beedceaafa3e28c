package io.halcyon.sql.parser;

import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.MaintenanceStatement.StartJob;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.lexer.TokenKind;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Parses the statements that start and control jobs, whose first words are not keywords.
final class JobParser {
  private final Cursor cursor;
  private final Names names;
  private final OptionParser options;

  JobParser(Grammar grammar) {
    this.cursor = grammar.cursor;
    this.names = grammar.names;
    this.options = new OptionParser(grammar);
  }

  MaintenanceStatement statement() {
    Position at = cursor.position();
    if (acceptWord("backup")) {
      return acceptWord("continuously")
          ? rest(at, StartJob.Action.CONTINUOUS_BACKUP, null, List.of(), List.of())
          : rest(at, StartJob.Action.BACKUP, optionalDatabase(), List.of(), List.of());
    }
    if (acceptWord("restore")) {
      String database = optionalDatabase();
      List<QualifiedName> tables = database == null ? optionalTables() : List.of();
      return rest(at, StartJob.Action.RESTORE, database, tables, List.of());
    }
    return controlJob();
  }

  /// Reads what follows `CREATE`: `FEED FOR [TABLE t, ...] [KEYS 'prefix', ...] TO ...`.
  MaintenanceStatement createFeed(Position at) {
    cursor.advance();
    cursor.expect("for");
    List<QualifiedName> tables = optionalTables();
    List<String> prefixes = acceptWord("keys") ? names.list(names::string) : List.of();
    if (tables.isEmpty() && prefixes.isEmpty()) {
      throw cursor.unexpected();
    }
    return rest(at, StartJob.Action.FEED, null, tables, prefixes);
  }

  private @Nullable String optionalDatabase() {
    return cursor.accept("database") ? names.columnId() : null;
  }

  private List<QualifiedName> optionalTables() {
    return cursor.accept("table") ? names.list(names::relation) : List.of();
  }

  private StartJob rest(
      Position at,
      StartJob.Action action,
      @Nullable String database,
      List<QualifiedName> tables,
      List<String> prefixes) {
    cursor.expect(action == StartJob.Action.RESTORE ? "from" : "to");
    String destination = names.columnId();
    String path = cursor.kind() == TokenKind.STRING ? names.string() : "";
    List<Option> given = cursor.accept("with") ? names.parenthesized(this::option) : List.of();
    return new StartJob(at, action, database, tables, prefixes, destination, path, given);
  }

  private Option option() {
    Position at = cursor.position();
    String name = names.columnLabel();
    return new Option(at, null, name, cursor.accept("=") ? options.settingValue() : null);
  }

  private boolean acceptWord(String word) {
    boolean found = cursor.atWord(word);
    if (found) {
      cursor.advance();
    }
    return found;
  }

  private MaintenanceStatement controlJob() {
    Position at = cursor.position();
    int first = cursor.index();
    for (MaintenanceStatement.ControlJob.Command command :
        MaintenanceStatement.ControlJob.Command.values()) {
      if (cursor.atWord(command.name().toLowerCase(Locale.ROOT))) {
        cursor.advance();
        if (cursor.atWord("job")) {
          cursor.advance();
          return new MaintenanceStatement.ControlJob(at, command, names.integer());
        }
        cursor.reset(first);
      }
    }
    throw cursor.unexpected();
  }
}
