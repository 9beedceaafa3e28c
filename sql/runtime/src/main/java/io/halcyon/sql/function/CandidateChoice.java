package io.halcyon.sql.function;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chooses among functions or operators of one name by the types of their arguments.
///
/// The steps are those of sections 10.2 and 10.3 of PostgreSQL's manual.
public final class CandidateChoice {
  private CandidateChoice() {}

  /// One that may be meant.
  ///
  /// @param arguments as many as there are arguments in the call
  public record Candidate<T>(T target, List<SqlType> arguments) {}

  /// Returns those whose arguments the given types can be converted to implicitly.
  public static <T> List<Candidate<T>> matching(
      List<SqlType> actual, List<Candidate<T>> candidates) {
    return candidates.stream()
        .filter(candidate -> Coercibility.implicit(actual, candidate.arguments()))
        .toList();
  }

  /// Returns the best of several, or null if none is better than all others.
  public static <T> @Nullable Candidate<T> best(
      List<SqlType> actual, List<Candidate<T>> candidates) {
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
    return assumingUnknownsAreLikeTheRest(actual, left);
  }

  /// Counts points of a candidate.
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

  /// Keeps the candidates that take the likeliest kind of type at every unknown argument; all of
  /// them if none does.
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

  /// Returns which of some types a literal is taken for: the strings, or all if they share a
  /// category; among these the preferred ones, if there are any. Empty if nothing decides.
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
      List<SqlType> actual, List<Candidate<T>> candidates) {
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
      if (Coercibility.implicit(assumed, candidate.arguments())) {
        if (only != null) {
          return null;
        }
        only = candidate;
      }
    }
    return only;
  }
}
