package io.halcyon.cli.shell;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Distinguishes SQL from key-value commands by the first line of an entry. A valid key-value
/// command is never treated as SQL, except in an open SQL transaction, where the keywords common to
/// both languages are SQL. Stateless.
final class SqlRecognizer {
  private static final Pattern FIRST_WORD = Pattern.compile("([\\w-]*)(.*)", Pattern.DOTALL);
  private static final Pattern SQL_START = Pattern.compile("[\\\\(;]|--(?!help|version)|/\\*");
  private static final Pattern COMMENT = Pattern.compile("\\s#.*");

  /// `FROM` and a table; `delete from` alone, or with an option or comment, names the key `from`.
  private static final Pattern FROM_TABLE =
      Pattern.compile("(?i)\\s+from(\\s*\"|\\s+(--\\s|[^-#\\s]))");

  private static final Pattern FROM_OR_NOTHING = Pattern.compile("(?i)(\\s+from)?");
  private static final Pattern SQL_TRANSACTION_WORDS =
      Pattern.compile("(?i)\\s+(transaction|work|isolation|as|read\\s+write)\\b");

  private static final Set<String> ONLY_SQL =
      Set.of(
          ("abort alter analyse analyze call cancel checkpoint close comment copy create deallocate"
                  + " declare discard do drop end execute explain fetch grant insert listen merge"
                  + " move notify pause prepare reassign refresh reindex reset resume revoke select"
                  + " set show start table truncate unlisten update vacuum values with")
              .split(" "));

  private SqlRecognizer() {}

  /// @param commands the names and aliases of the key-value commands
  static boolean isSql(
      String entry, Set<String> commands, boolean inKeyValueTransaction, boolean inSqlTransaction) {
    String line = entry.strip().lines().findFirst().orElse("").strip();
    if (SQL_START.matcher(line).lookingAt()) {
      return true;
    }
    Matcher parts = FIRST_WORD.matcher(line);
    if (!parts.matches() || parts.group(1).isEmpty()) {
      return false;
    }
    String word = parts.group(1).toLowerCase(Locale.ROOT);
    String rest = parts.group(2);
    boolean terminated = COMMENT.matcher(rest).replaceFirst("").contains(";");
    return switch (word) {
      case "delete" -> {
        // Outside a key-value transaction, only the lower-case word is a command.
        boolean command = inKeyValueTransaction || (line.startsWith(word) && !inSqlTransaction);
        yield FROM_TABLE.matcher(rest).lookingAt()
            || (!command && FROM_OR_NOTHING.matcher(rest).matches());
      }
      case "begin", "commit", "rollback", "savepoint", "release", "lock" ->
          inKeyValueTransaction
              ? rest.startsWith(";")
              : inSqlTransaction || terminated || SQL_TRANSACTION_WORDS.matcher(rest).lookingAt();
      case "help" -> false;
      default -> ONLY_SQL.contains(word) || (terminated && !commands.contains(word));
    };
  }
}
