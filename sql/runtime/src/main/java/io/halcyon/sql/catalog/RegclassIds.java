package io.halcyon.sql.catalog;

import io.halcyon.sql.lexer.IdName;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and writes the relation ids that stored SQL has in place of `regclass` literals.
/// Stateless.
public final class RegclassIds {
  /// The cast that follows a sequence's id in stored SQL.
  public static final String AS_SEQUENCE = "::pg_catalog.regclass";

  /// Matches a relation id in either form: `16384::regclass`, as expressions store it, or a {@link
  /// #mention}. String literals and quoted names match too, without an id, so that their contents
  /// are skipped.
  private static final Pattern REGCLASS =
      Pattern.compile(
          "'[^']*+'|\"[^\"]*+\""
              + "|\\b(?<stored>1?\\d{1,9})(?<cast>::(?:pg_catalog\\.)?regclass)"
              + "|CAST\\((?<mentioned>1?\\d{1,9}) AS pg_catalog\\.regclass\\)");

  private static final String STORED = "stored";
  private static final String MENTIONED = "mentioned";

  private RegclassIds() {}

  /// Returns the SQL for a `regclass` value in a view's query. It survives renaming the relation.
  public static String mention(int relation) {
    return "CAST(" + relation + " AS pg_catalog.regclass)";
  }

  /// Returns the query of a view with other ids in its {@linkplain #mention mentions} and {@link
  /// IdName}s.
  public static String renumbered(String query, IntUnaryOperator ids) {
    return replace(
        IdName.renumbered(query, ids), MENTIONED, (id, _) -> mention(ids.applyAsInt(id)));
  }

  /// Converts the {@linkplain #mention mentions} in a printed expression to the stored form.
  public static String withStoredRelations(String printed) {
    return replace(printed, MENTIONED, (id, _) -> id + AS_SEQUENCE);
  }

  /// Returns the distinct relation ids of either form in a text, including built-in ones.
  public static List<Integer> regclassIds(String text) {
    return REGCLASS
        .matcher(text)
        .results()
        .map(RegclassIds::id)
        .filter(id -> id != 0)
        .distinct()
        .toList();
  }

  /// Replaces the relation ids of either form in a text, with their casts.
  ///
  /// @param replacement returns the text for an id; null to keep it
  public static String replaceRegclasses(String text, IntFunction<@Nullable String> replacement) {
    return REGCLASS
        .matcher(text)
        .replaceAll(found -> {
          int id = id(found);
          String replaced = id == 0 ? null : replacement.apply(id);
          return replaced == null ? "$0" : Matcher.quoteReplacement(replaced);
        });
  }

  /// Returns the id of a match of either form; 0 for a literal or a name.
  private static int id(MatchResult found) {
    String digits = found.group(found.group(STORED) == null ? MENTIONED : STORED);
    return digits == null ? 0 : Integer.parseInt(digits);
  }

  private static Stream<Integer> ids(String text, String form) {
    return REGCLASS
        .matcher(text)
        .results()
        .filter(found -> found.group(form) != null)
        .map(RegclassIds::id);
  }

  private static String replace(
      String text, String form, BiFunction<Integer, MatchResult, String> replacement) {
    return REGCLASS
        .matcher(text)
        .replaceAll(
            found -> found.group(form) == null ? "$0" : replacement.apply(id(found), found));
  }

  /// Returns the ids of the relations that an expression uses as `regclass` values, such as its
  /// sequences.
  public static List<Integer> relationsIn(String expression) {
    if (!expression.contains("regclass")) {
      return List.of();
    }
    return ids(expression, STORED).filter(id -> id >= CatalogSnapshot.FIRST_USER_ID).toList();
  }

  /// Returns an expression with other ids for its {@linkplain #relationsIn relations} and {@link
  /// IdName}s.
  public static String withRelations(String expression, IntUnaryOperator ids) {
    return replace(
        IdName.renumbered(expression, ids),
        STORED,
        (id, found) -> ids.applyAsInt(id) + found.group("cast"));
  }

  /// Returns the ids of the relations that a query {@linkplain #mention mentions}.
  public static List<Integer> mentionedIn(String query) {
    return query.contains("regclass") ? ids(query, MENTIONED).toList() : List.of();
  }
}
