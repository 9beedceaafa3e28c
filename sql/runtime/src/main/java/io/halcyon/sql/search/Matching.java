package io.halcyon.sql.search;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.CancellationCheck;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsQuery.Joint;
import io.halcyon.sql.value.TsQuery.Pair;
import io.halcyon.sql.value.TsQuery.Term;
import io.halcyon.sql.value.TsVector;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Matches documents against a text search query. An instance serves one function call and limits
/// its work.
public final class Matching {
  private static final long STEPS_MAX = 200_000_000;

  /// The positions of a query's terms in a document.
  interface Document {
    /// Returns a term's positions in ascending order; empty if it occurs at unknown positions; null
    /// if it does not occur.
    int @Nullable [] positions(Term term);
  }

  /// Where a part of a phrase is found.
  ///
  /// @param ends the positions at which it ends; if `negated`, those at which it does not
  /// @param width how many positions before its end it begins
  private record Found(int[] ends, boolean negated, int width) {
    static final Found NOWHERE = new Found(new int[0], false, 0);

    boolean anywhere() {
      return negated || ends.length > 0;
    }
  }

  private long steps;

  Matching() {}

  public static boolean matches(TsVector vector, TsQuery query) {
    Matching matching = new Matching();
    return matching.holds(query, term -> matching.positions(vector, term));
  }

  private int @Nullable [] positions(TsVector vector, Term term) {
    List<TsVector.Lexeme> meant = vector.meantBy(term);
    if (meant.isEmpty()) {
      return null;
    }
    BitSet positions = new BitSet();
    for (TsVector.Lexeme lexeme : meant) {
      if (lexeme.places().isEmpty()) {
        return new int[0];
      }
      spend(lexeme.places().size());
      for (TsVector.Place place : lexeme.places()) {
        if (term.takes(place)) {
          positions.set(place.position());
        }
      }
    }
    return positions.isEmpty() ? null : positions.stream().toArray();
  }

  /// @throws SqlError 54001 if the step limit is exceeded, 57014 if the statement is cancelled
  void spend(long more) {
    CancellationCheck.afterSteps(more);
    steps += more;
    if (steps > STEPS_MAX) {
      throw new SqlError(
          SqlState.STATEMENT_TOO_COMPLEX, "text search takes too many steps on this document");
    }
  }

  boolean holds(TsQuery query, Document document) {
    spend(1);
    return switch (query) {
      case TsQuery.Empty _ -> false;
      case Term term -> document.positions(term) != null;
      case TsQuery.Not not -> !holds(not.operand(), document);
      case Pair pair -> holds(pair.chain(), document);
    };
  }

  private boolean holds(List<Pair> chain, Document document) {
    spend(chain.size());
    // The outermost phrase contains all that comes before it.
    int phrase = chain.size() - 1;
    while (phrase >= 0 && chain.get(phrase).joint() != Joint.PHRASE) {
      phrase--;
    }
    boolean holds =
        phrase < 0
            ? holds(chain.getFirst().left(), document)
            : Objects.requireNonNullElse(find(chain.get(phrase), document), Found.NOWHERE)
                .anywhere();
    for (int i = phrase + 1; i < chain.size(); i++) {
      Pair pair = chain.get(i);
      if (holds == (pair.joint() == Joint.AND)) {
        holds = holds(pair.right(), document);
      }
    }
    return holds;
  }

  /// Returns the matches of a query; null if they depend on unknown positions.
  private @Nullable Found find(TsQuery query, Document document) {
    spend(1);
    return switch (query) {
      case TsQuery.Empty _ -> Found.NOWHERE;
      case Term term -> {
        int[] at = document.positions(term);
        yield at == null ? Found.NOWHERE : at.length == 0 ? null : new Found(at, false, 0);
      }
      case TsQuery.Not not -> {
        Found operand = find(not.operand(), document);
        yield operand == null
            ? null
            : new Found(operand.ends(), !operand.negated(), operand.width());
      }
      case Pair outermost -> {
        List<Pair> chain = outermost.chain();
        Found found = find(chain.getFirst().left(), document);
        for (Pair pair : chain) {
          found = find(pair, found, find(pair.right(), document));
        }
        yield found;
      }
    };
  }

  /// Within a phrase, the operands of AND and OR are aligned at the same start position.
  private @Nullable Found find(Pair pair, @Nullable Found left, @Nullable Found right) {
    boolean either = pair.joint() == Joint.OR;
    boolean noLeft = left != null && !left.anywhere();
    boolean noRight = right != null && !right.anywhere();
    if (either ? noLeft && noRight : noLeft || noRight) {
      return Found.NOWHERE;
    }
    if (left == null || right == null) {
      return null;
    }
    int leftWidth = noLeft ? 0 : left.width();
    int rightWidth = noRight ? 0 : right.width();
    boolean phrase = pair.joint() == Joint.PHRASE;
    int width = phrase ? leftWidth + pair.distance() + rightWidth : Math.max(leftWidth, rightWidth);
    return merged(left, width - leftWidth, right, phrase ? 0 : width - rightWidth, either, width);
  }

  private Found merged(
      Found left, int leftShift, Found right, int rightShift, boolean either, int width) {
    int[] a = left.ends();
    int[] b = right.ends();
    spend(a.length + b.length);
    boolean negated =
        either ? left.negated() || right.negated() : left.negated() && right.negated();
    int[] ends = new int[a.length + b.length];
    int count = 0;
    for (int i = 0, k = 0; i < a.length || k < b.length; ) {
      int ofLeft = i < a.length ? a[i] + leftShift : Integer.MAX_VALUE;
      int ofRight = k < b.length ? b[k] + rightShift : Integer.MAX_VALUE;
      int end = Math.min(ofLeft, ofRight);
      boolean leftHolds = (ofLeft == end) != left.negated();
      boolean rightHolds = (ofRight == end) != right.negated();
      if ((either ? leftHolds || rightHolds : leftHolds && rightHolds) != negated) {
        ends[count++] = end;
      }
      i += ofLeft == end ? 1 : 0;
      k += ofRight == end ? 1 : 0;
    }
    return new Found(Arrays.copyOf(ends, count), negated, width);
  }
}
