package io.halcyon.router.replication;

import io.halcyon.core.failure.SqlState;
import io.halcyon.router.replication.ReplicationCommand.SnapshotAction;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgoutput.PgOutputOptions;
import io.halcyon.sql.value.Lsn;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the commands of the replication protocol, in the syntax of PostgreSQL 10 to 18.
public final class ReplicationCommandParser {
  private static final Pattern FIRST_WORD = Pattern.compile("\\s*+(\\w++)");

  /// A quoted name, a string, a word or position, or any other character.
  private static final Pattern TOKEN =
      Pattern.compile("(?:\"[^\"]*+\")++|(?:'[^']*+')++|[\\w$/\\P{ASCII}]++|\\S");

  private final Matcher tokens;

  /// Empty at the end.
  private String token = "";

  private int offset;

  private ReplicationCommandParser(String text, int from) {
    this.tokens = TOKEN.matcher(text).region(from, text.length());
    var _ = next();
  }

  /// Returns null if the text is no replication command, and so is SQL.
  ///
  /// @throws SqlError 42601 if the command is malformed, 0A000 if it is for physical replication
  public static @Nullable ReplicationCommand parse(String text) {
    Matcher first = FIRST_WORD.matcher(text);
    if (!first.lookingAt()) {
      return null;
    }
    String word = first.group(1).toUpperCase(Locale.ROOT);
    Function<ReplicationCommandParser, ReplicationCommand> rest =
        switch (word) {
          case "IDENTIFY_SYSTEM" -> _ -> new ReplicationCommand.IdentifySystem();
          case "CREATE_REPLICATION_SLOT" -> ReplicationCommandParser::createSlot;
          case "DROP_REPLICATION_SLOT" -> ReplicationCommandParser::dropSlot;
          case "START_REPLICATION" -> ReplicationCommandParser::start;
          case "BASE_BACKUP", "TIMELINE_HISTORY", "READ_REPLICATION_SLOT", "UPLOAD_MANIFEST" ->
              throw physical();
          case "ALTER_REPLICATION_SLOT" -> throw SqlError.unsupported(word);
          default -> null;
        };
    if (rest == null) {
      return null;
    }
    ReplicationCommandParser parser = new ReplicationCommandParser(text, first.end());
    ReplicationCommand command = rest.apply(parser);
    var _ = parser.accept(";");
    parser.expect("");
    return command;
  }

  /// Returns the refusal of physical replication.
  public static SqlError physical() {
    return SqlError.unsupported("physical replication")
        .withHint("Use logical replication, with replication=database, or halcyon backup.");
  }

  private ReplicationCommand createSlot() {
    String name = name();
    boolean temporary = accept("TEMPORARY");
    if (accept("PHYSICAL")) {
      throw physical();
    }
    expect("LOGICAL");
    String plugin = name();
    Map<String, String> options = token.equals("(") ? options() : keywordOptions();
    SnapshotAction snapshot = SnapshotAction.EXPORT;
    boolean twoPhase = false;
    for (Map.Entry<String, String> option : options.entrySet()) {
      switch (option.getKey()) {
        case "snapshot" -> snapshot = snapshotAction(option.getValue());
        case "two_phase" -> twoPhase = PgOutputOptions.isOn("two_phase", option.getValue());
        case "failover" -> {
          // Every slot survives a failover.
          var _ = PgOutputOptions.isOn("failover", option.getValue());
        }
        default ->
            throw new SqlError(SqlState.SYNTAX_ERROR, "unrecognized option: " + option.getKey());
      }
    }
    return new ReplicationCommand.CreateSlot(name, temporary, plugin, snapshot, twoPhase);
  }

  private Map<String, String> keywordOptions() {
    Map<String, String> options = new LinkedHashMap<>();
    while (true) {
      if (accept("EXPORT_SNAPSHOT")) {
        put(options, "snapshot", "export");
      } else if (accept("NOEXPORT_SNAPSHOT")) {
        put(options, "snapshot", "nothing");
      } else if (accept("USE_SNAPSHOT")) {
        put(options, "snapshot", "use");
      } else if (accept("TWO_PHASE")) {
        put(options, "two_phase", "");
      } else {
        return options;
      }
    }
  }

  private static SnapshotAction snapshotAction(String value) {
    return switch (value) {
      case "export" -> SnapshotAction.EXPORT;
      case "use" -> SnapshotAction.USE;
      case "nothing" -> SnapshotAction.NOTHING;
      default ->
          throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE,
              "unrecognized value for CREATE_REPLICATION_SLOT option \"snapshot\": \"%s\""
                  .formatted(value));
    };
  }

  private ReplicationCommand dropSlot() {
    return new ReplicationCommand.DropSlot(name(), accept("WAIT"));
  }

  private ReplicationCommand start() {
    String slot = accept("SLOT") ? name() : null;
    if (slot == null || !accept("LOGICAL")) {
      throw physical();
    }
    if (!token.contains("/")) {
      throw syntaxError();
    }
    Lsn position = Lsn.parse(next());
    return new ReplicationCommand.Start(
        slot, position, PgOutputOptions.parse(token.equals("(") ? options() : Map.of()));
  }

  private Map<String, String> options() {
    Map<String, String> options = new LinkedHashMap<>();
    expect("(");
    do {
      String name = name();
      boolean bare = token.equals(",") || token.equals(")");
      put(options, name, bare ? "" : isQuoted('\'') ? unquoted(next()) : name());
    } while (accept(","));
    expect(")");
    return options;
  }

  private static void put(Map<String, String> options, String name, String value) {
    if (options.put(name, value) != null) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "conflicting or redundant options");
    }
  }

  private String name() {
    if (isQuoted('"')) {
      return unquoted(next());
    }
    if (!token.matches("[\\w$\\P{ASCII}]+")) {
      throw syntaxError();
    }
    return next().toLowerCase(Locale.ROOT);
  }

  private boolean isQuoted(char quote) {
    return token.length() > 1 && token.charAt(0) == quote;
  }

  private static String unquoted(String text) {
    String quote = text.substring(0, 1);
    return text.substring(1, text.length() - 1).replace(quote + quote, quote);
  }

  /// Returns the current token, and moves on.
  private String next() {
    String current = token;
    boolean found = tokens.find();
    token = found ? tokens.group() : "";
    offset = found ? tokens.start() : tokens.regionEnd();
    return current;
  }

  private boolean accept(String word) {
    return token.equalsIgnoreCase(word) && next().equalsIgnoreCase(word);
  }

  private void expect(String word) {
    if (!accept(word)) {
      throw syntaxError();
    }
  }

  private SqlError syntaxError() {
    return new SqlError(
        SqlState.SYNTAX_ERROR,
        token.isEmpty() ? "syntax error at end of input" : "syntax error at or near " + token,
        new Position(offset));
  }
}
