package io.halcyon.sql.search;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.search.Tokenizer.Token;
import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsQuery.Term;
import io.halcyon.sql.value.TsVector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Builds an excerpt of a document with the query's words highlighted, as PostgreSQL 15's
/// `ts_headline` does (its manual, section 12.3.4). Used for one call.
public final class Headline {
  /// An inclusive range of tokens.
  private record TokenRange(int first, int last) {
    boolean has(TokenRange other) {
      return first <= other.first && last >= other.last;
    }

    boolean meets(TokenRange other) {
      return first <= other.last && other.first <= last;
    }
  }

  private final HeadlineOptions options;
  private final List<Token> tokens = new ArrayList<>();
  private final Hits hits;
  private final Matching work = new Matching();
  // Sets of token indexes: the hits, the words, and the tokens in the excerpt.
  private final BitSet marked = new BitSet();
  private final BitSet words = new BitSet();
  private final BitSet shown = new BitSet();
  private int position;

  private Headline(
      Configuration configuration, String text, TsQuery query, HeadlineOptions options) {
    this.options = options;
    this.hits = new Hits(query);
    Set<Term> terms = Set.copyOf(query.terms());
    Tokenizer.forEach(text, token -> add(token, configuration, terms));
  }

  public static String of(
      Configuration configuration, String text, TsQuery query, HeadlineOptions options) {
    Headline headline = new Headline(configuration, text, query, options);
    if (options.maxFragments() > 0) {
      headline.showFragments();
    } else if (options.all()) {
      headline.shown.set(0, headline.tokens.size());
    } else {
      headline.showBest();
    }
    if (headline.shown.isEmpty()) {
      headline.shown.set(
          0, headline.forward(0, headline.tokens.size() - 1, options.minWords()) + 1);
    }
    return headline.text();
  }

  private void add(Token token, Configuration configuration, Set<Term> terms) {
    ValueLimit.requireParts(2L * tokens.size());
    String lexeme = configuration.lexeme(token);
    if (lexeme != null) {
      position = Math.min(position + 1, TsVector.POSITION_MAX);
      work.spend(terms.size());
      List<Term> meant =
          Lists.filter(terms, term -> !lexeme.equals(Dictionary.STOP_WORD) && term.means(lexeme));
      if (!meant.isEmpty()) {
        hits.add(position, meant);
        marked.set(tokens.size());
      }
    }
    words.set(
        tokens.size(),
        !isCompound(token) && token.type() != TokenType.BLANK && token.type() != TokenType.TAG);
    tokens.add(token);
  }

  private static boolean isCompound(Token token) {
    return token.type().isCompound();
  }

  private boolean isBadEnd(int at) {
    Token token = tokens.get(at);
    boolean good =
        !token.type().isCompound()
            && !token.type().isNumber()
            && !token.type().isMarkup()
            && token.text().getBytes(StandardCharsets.UTF_8).length > options.shortWord();
    return !good && !marked.get(at);
  }

  private int count(BitSet among, int first, int last) {
    work.spend(1 + Math.max(0, last - first) / Long.SIZE);
    return last < first ? 0 : among.get(first, last + 1).cardinality();
  }

  /// Returns the index of the token that completes `count` words from `first`, at most `last`.
  private int forward(int first, int last, int count) {
    int at = first - 1;
    for (int seen = 0; at < last && seen < count; seen += words.get(at) ? 1 : 0) {
      at++;
    }
    work.spend(at - first + 1L);
    return at;
  }

  /// Returns the shortest matching range that starts at each hit, if there is one within a maximum
  /// distance.
  private List<TokenRange> covers() {
    int[] at = marked.stream().toArray();
    long reach = Math.max(options.maxWords() * 10L, 100) * Math.max(1, options.maxFragments());
    List<TokenRange> covers = new ArrayList<>();
    for (int first = 0; first < at.length; first++) {
      for (int last = first; last < at.length && at[last] - at[first] < reach; last++) {
        if (hits.cover(first, last)) {
          covers.add(new TokenRange(at[first], at[last]));
          break;
        }
      }
    }
    return covers;
  }

  /// Shows the best excerpt. The criteria, in order: it contains its whole cover, it has the most
  /// hits, and it ends on a good word.
  private void showBest() {
    TokenRange best = null;
    long bestScore = -1;
    for (TokenRange cover : covers()) {
      TokenRange around = around(cover);
      long score =
          (around.has(cover) ? 1L << 40 : 0)
              + 2L * count(marked, around.first(), around.last())
              + (isBadEnd(around.last()) ? 0 : 1);
      if (score > bestScore) {
        best = around;
        bestScore = score;
      }
    }
    if (best != null) {
      shown.set(best.first(), best.last() + 1);
    }
  }

  /// Truncates a cover that is too long. Extends a shorter one forward and, if needed, backward.
  private TokenRange around(TokenRange cover) {
    int first = cover.first();
    int last = forward(first, cover.last(), options.maxWords());
    int length = count(words, first, last);
    if (length >= options.maxWords()) {
      for (int at = Math.min(last + 1, cover.last());
          length > options.minWords() && isBadEnd(at);
          at--) {
        length -= words.get(at) ? 1 : 0;
        last = at - 1;
      }
      return new TokenRange(first, last);
    }
    while (last + 1 < tokens.size() && !mayEnd(last, length)) {
      length += words.get(++last) ? 1 : 0;
    }
    boolean enough = length >= options.minWords();
    while (!enough && first > 0) {
      length += words.get(--first) ? 1 : 0;
      enough = mayEnd(first, length);
    }
    work.spend(last - first + 1L);
    return new TokenRange(first, last);
  }

  private boolean mayEnd(int at, int length) {
    return length >= options.maxWords() || (length >= options.minWords() && !isBadEnd(at));
  }

  /// Shows the pieces of covers that have the most hits, preferring the shortest.
  private void showFragments() {
    List<TokenRange> pieces = new ArrayList<>();
    for (TokenRange cover : covers()) {
      for (int first = cover.first(); first >= 0 && first <= cover.last(); ) {
        int end = forward(first, cover.last(), options.maxWords()) + 1;
        int last = end >= cover.last() ? cover.last() : marked.previousSetBit(end);
        pieces.add(new TokenRange(first, last));
        ValueLimit.requireParts(pieces.size());
        first = marked.nextSetBit(last + 1);
      }
    }
    pieces.sort(
        Comparator.<TokenRange>comparingInt(each -> -count(marked, each.first(), each.last()))
            .thenComparingInt(each -> count(words, each.first(), each.last())));
    for (int i = 0; i < options.maxFragments() && !pieces.isEmpty(); i++) {
      TokenRange chosen = stretched(pieces.getFirst());
      shown.set(chosen.first(), chosen.last() + 1);
      work.spend(pieces.size());
      pieces.removeIf(chosen::meets);
    }
  }

  /// Extends a piece backward by half of the spare words, and forward by the rest.
  private TokenRange stretched(TokenRange piece) {
    int spare = options.maxWords() - count(words, piece.first(), piece.last());
    int first = piece.first();
    for (int taken = 0; first > 0 && taken < spare / 2 && !shown.get(first - 1); ) {
      taken += words.get(--first) ? 1 : 0;
    }
    while (first < piece.first() && isBadEnd(first)) {
      first++;
    }
    int end = shown.nextSetBit(piece.last() + 1);
    int last =
        forward(
            piece.last() + 1,
            (end < 0 ? tokens.size() : end) - 1,
            spare - count(words, first, piece.first() - 1));
    while (last > piece.last() && isBadEnd(last)) {
      last--;
    }
    return new TokenRange(first, last);
  }

  private String text() {
    StringBuilder out = new StringBuilder();
    for (int at = shown.nextSetBit(0); at >= 0; at = shown.nextSetBit(at + 1)) {
      if (at > shown.nextSetBit(0) && !shown.get(at - 1)) {
        out.append(options.delimiter());
      }
      Token token = tokens.get(at);
      if (token.type() == TokenType.TAG && !options.all()) {
        out.append(' ');
      } else if (marked.get(at) && !isCompound(token)) {
        out.append(options.start()).append(token.text()).append(options.stop());
      } else if (!isCompound(token)) {
        out.append(token.text());
      }
      ValueLimit.require(out.length());
    }
    return out.toString();
  }
}
