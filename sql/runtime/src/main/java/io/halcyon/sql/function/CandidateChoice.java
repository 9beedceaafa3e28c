package io.halcyon.sql.function;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Resolves overloaded functions and operators by their argument types.
///
/// The steps are those of sections 10.2 and 10.3 of PostgreSQL's manual.
public final class CandidateChoice {
  private CandidateChoice() {}

  /// A candidate overload.
  ///
  /// @param arguments one type for each argument of the call
  public record Candidate<T>(T target, List<SqlType> arguments) {}

  /// Returns the candidates to whose argument types the actual types can be cast implicitly.
  public static <T> List<Candidate<T>> matching(
      List<SqlType> actual, List<Candidate<T>> candidates, UserCasts own) {
    return candidates.stream()
        .filter(candidate -> Coercibility.implicit(actual, candidate.arguments(), own))
        .toList();
  }

  /// Returns the best candidate, or null if the call is ambiguous.
  public static <T> @Nullable Candidate<T> best(
      List<SqlType> actual, List<Candidate<T>> candidates, UserCasts own) {
    List<Candidate<T>> left = mostPoints(candidates, c -> exactMatches(actual, c));
    if (left.size() == 1) {
      return left.getFirst();
    }
    left = mostPoints(left, c -> preferredMatches(actual, c));
    if (left.size() == 1) {
      return left.getFirst();
    }
    if (!actual.contains(Types.UNKNOWN)) {
      return null;
    }
    left = byUnknownCategories(actual, left);
    if (left.size() == 1) {
      return left.getFirst();
    }
    return assumingUnknownsAreLikeTheRest(actual, left, own);
  }

  /// Scores a candidate.
  private interface Points<T> {
    int of(Candidate<T> candidate);
  }

  private static <T> List<Candidate<T>> mostPoints(
      List<Candidate<T>> candidates, Points<T> points) {
    int most = -1;
    List<Candidate<T>> best = new ArrayList<>();
    for (Candidate<T> candidate : candidates) {
      int count = points.of(candidate);
      if (count > most) {
        most = count;
        best.clear();
      }
      if (count == most) {
        best.add(candidate);
      }
    }
    return best;
  }

  private static int exactMatches(List<SqlType> actual, Candidate<?> candidate) {
    int matches = 0;
    for (int i = 0; i < actual.size(); i++) {
      SqlType type = actual.get(i);
      if (!type.equals(Types.UNKNOWN) && type.equals(candidate.arguments().get(i))) {
        matches++;
      }
    }
    return matches;
  }

  private static int preferredMatches(List<SqlType> actual, Candidate<?> candidate) {
    int matches = 0;
    for (int i = 0; i < actual.size(); i++) {
      SqlType type = actual.get(i);
      SqlType wanted = candidate.arguments().get(i);
      if (!type.equals(Types.UNKNOWN)
          && (type.equals(wanted)
              || (wanted.category() == type.category() && wanted.preferred()))) {
        matches++;
      }
    }
    return matches;
  }

  /// Keeps the candidates that accept the likeliest type category at every `unknown` argument; all
  /// of them if none does.
  private static <T> List<Candidate<T>> byUnknownCategories(
      List<SqlType> actual, List<Candidate<T>> candidates) {
    List<Candidate<T>> kept = candidates;
    for (int i = 0; i < actual.size(); i++) {
      int position = i;
      if (actual.get(position).equals(Types.UNKNOWN)) {
        List<SqlType> likeliest =
            likeliest(Lists.map(candidates, each -> each.arguments().get(position)));
        kept = Lists.filter(kept, each -> likeliest.contains(each.arguments().get(position)));
      }
    }
    return kept.isEmpty() ? candidates : kept;
  }

  /// Returns the likeliest types for a literal: the string types, or all types if they share a
  /// category. Among these, preferred types win. Returns an empty list if the category is
  /// ambiguous.
  private static List<SqlType> likeliest(List<SqlType> offered) {
    List<SqlType> strings = Lists.filter(offered, type -> type.category() == 'S');
    List<SqlType> chosen = strings.isEmpty() ? offered : strings;
    if (chosen.stream().map(SqlType::category).distinct().count() > 1) {
      return List.of();
    }
    List<SqlType> preferred = Lists.filter(chosen, SqlType::preferred);
    return preferred.isEmpty() ? chosen : preferred;
  }

  private static <T> @Nullable Candidate<T> assumingUnknownsAreLikeTheRest(
      List<SqlType> actual, List<Candidate<T>> candidates, UserCasts own) {
    @Nullable SqlType known = null;
    for (SqlType type : actual) {
      if (type.equals(Types.UNKNOWN)) {
        continue;
      }
      if (known != null && !known.equals(type)) {
        return null;
      }
      known = type;
    }
    if (known == null) {
      return null;
    }
    List<SqlType> assumed = java.util.Collections.nCopies(actual.size(), known);
    @Nullable Candidate<T> only = null;
    for (Candidate<T> candidate : candidates) {
      if (Coercibility.implicit(assumed, candidate.arguments(), own)) {
        if (only != null) {
          return null;
        }
        only = candidate;
      }
    }
    return only;
  }
}
