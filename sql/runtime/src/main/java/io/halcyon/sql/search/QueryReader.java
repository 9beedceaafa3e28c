package io.halcyon.sql.search;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.SearchScanner;
import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsQuery.Joint;
import io.halcyon.sql.value.TsQuery.Term;
import io.halcyon.sql.value.TsVector;
import org.jspecify.annotations.Nullable;

/// Parses text into a `tsquery`: the type's input syntax, and the four forms of section 12.3.2 of
/// PostgreSQL's manual. Used for one text.
public final class QueryReader {
  private static final String OPERATORS = "!&|()<";
  private static final int DEPTH_MAX = 200;

  private final SearchScanner in;
  private final @Nullable Configuration configuration;
  private int depth;

  private QueryReader(String text, @Nullable Configuration configuration) {
    this.in = new SearchScanner(text, "tsquery");
    this.configuration = configuration;
  }

  /// Parses a query with operators.
  ///
  /// @param configuration normalizes the words to lexemes; null if they already are lexemes
  /// @throws SqlError 42601 if the query is malformed
  public static TsQuery read(String text, @Nullable Configuration configuration) {
    QueryReader reader = new QueryReader(text, configuration);
    if (!reader.in.hasMore()) {
      return new TsQuery.Empty();
    }
    QueryWithGaps query = reader.alternatives();
    if (reader.in.hasMore()) {
      throw reader.in.malformed();
    }
    return query.query();
  }

  /// Returns the query that matches all words of a text, in any order or as a phrase.
  public static TsQuery words(String text, Configuration configuration, Joint joint) {
    return words(new Term(text, false, 0), configuration, joint).query();
  }

  private static QueryWithGaps words(Term written, Configuration configuration, Joint joint) {
    TsQuery[] query = {new TsQuery.Empty()};
    int[] last = {0};
    var _ =
        configuration.lexemes(
            written.lexeme(),
            (lexeme, position) -> {
              Term term = new Term(lexeme, written.prefix(), written.weights());
              int distance = Math.min(TsQuery.DISTANCE_MAX, position - last[0]);
              query[0] = query[0].joined(joint, distance, term);
              last[0] = position;
            });
    return QueryWithGaps.of(query[0]);
  }

  private QueryWithGaps alternatives() {
    QueryWithGaps query = conjuncts();
    while (in.hasMore() && in.take('|')) {
      query = query.joined(Joint.OR, 0, conjuncts());
    }
    return query;
  }

  private QueryWithGaps conjuncts() {
    QueryWithGaps query = phrase();
    while (in.hasMore() && in.take('&')) {
      query = query.joined(Joint.AND, 0, phrase());
    }
    return query;
  }

  private QueryWithGaps phrase() {
    QueryWithGaps query = operand();
    while (in.hasMore() && in.take('<')) {
      int distance = in.take('-') ? 1 : in.number();
      if (!in.take('>')) {
        throw in.malformed();
      }
      query = query.joined(Joint.PHRASE, TsQuery.requireDistance(distance), operand());
    }
    return query;
  }

  private QueryWithGaps operand() {
    if (!in.hasMore()) {
      throw in.wrong("no operand");
    }
    if (++depth > DEPTH_MAX) {
      throw new SqlError(SqlState.STATEMENT_TOO_COMPLEX, "tsquery is nested too deeply");
    }
    QueryWithGaps operand;
    if (in.take('!')) {
      operand = operand().not();
    } else if (in.take('(')) {
      operand = alternatives();
      if (!in.hasMore() || !in.take(')')) {
        throw in.malformed();
      }
    } else {
      operand = term();
    }
    depth--;
    return operand;
  }

  private QueryWithGaps term() {
    if (in.peek() == ':') {
      throw in.malformed();
    }
    String text = in.lexeme(OPERATORS);
    boolean prefix = false;
    int weights = 0;
    if (in.take(':')) {
      for (char mark : in.upTo(each -> each != '*' && TsVector.weight(each) < 0).toCharArray()) {
        prefix |= mark == '*';
        weights |= mark == '*' ? 0 : 1 << TsVector.weight(mark);
      }
    }
    Term term = new Term(text, prefix, weights);
    if (configuration != null) {
      return words(term, configuration, Joint.PHRASE);
    }
    var _ = TsVector.requireShort(text);
    return QueryWithGaps.of(term);
  }

  /// Parses web search syntax: words, "phrases", `or`, and `-` for negation. It raises no syntax
  /// errors.
  public static TsQuery web(String text, Configuration configuration) {
    SearchScanner in = new SearchScanner(text, "tsquery");
    TsQuery any = new TsQuery.Empty();
    TsQuery all = new TsQuery.Empty();
    while (in.hasMore()) {
      all = all.joined(Joint.AND, 0, webOperand(in, configuration));
      while (in.hasMore() && OPERATORS.indexOf(in.peek()) >= 0) {
        in.skip(1);
      }
      if (isOr(in)) {
        in.skip(2);
        any = any.joined(Joint.OR, 0, all);
        all = new TsQuery.Empty();
      }
    }
    return any.joined(Joint.OR, 0, all);
  }

  private static TsQuery webOperand(SearchScanner in, Configuration configuration) {
    int negations = 0;
    while (in.hasMore() && (in.peek() == '-' || OPERATORS.indexOf(in.peek()) >= 0)) {
      negations += in.peek() == '-' ? 1 : 0;
      in.skip(1);
    }
    String text;
    if (in.take('"')) {
      text = in.upTo(each -> each == '"');
      var _ = in.take('"');
    } else {
      var _ = in.take(':');
      text =
          in.upTo(each -> Character.isWhitespace(each) || (OPERATORS + "\":").indexOf(each) >= 0);
    }
    TsQuery operand = words(text, configuration, Joint.PHRASE);
    for (int i = 0; i < Math.min(negations, 2 + negations % 2); i++) {
      operand = operand.not();
    }
    return operand;
  }

  /// `or` is an ordinary word unless more text follows.
  private static boolean isOr(SearchScanner in) {
    char next = in.peek(2);
    if (Character.toLowerCase(in.peek()) != 'o'
        || Character.toLowerCase(in.peek(1)) != 'r'
        || next == '-'
        || next == '_'
        || Character.isLetterOrDigit(next)) {
      return false;
    }
    int ahead = 3;
    while (Character.isWhitespace(in.peek(ahead))) {
      ahead++;
    }
    return in.peek(ahead) != SearchScanner.END;
  }
}
