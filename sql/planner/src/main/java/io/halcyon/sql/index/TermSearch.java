package io.halcyon.sql.index;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.encoding.Terms;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BooleanQuery;
import io.halcyon.sql.value.TsQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A search for the rows that have at least `needed` of the given terms.
///
/// @param needed at least 1; greater than the number of terms if no row can match
public record TermSearch(List<Long> terms, int needed) {
  /// Further required terms beyond this number eliminate too few rows to be worth reading.
  private static final int ALL_MAX = 32;

  /// A `tsquery` with more alternatives is checked against every row.
  private static final int ANY_MAX = 2_048;

  /// Returns a search for rows that have all the terms; null if there are no terms, because every
  /// row then matches.
  static @Nullable TermSearch allOf(Collection<Long> terms) {
    List<Long> some = terms.stream().distinct().limit(ALL_MAX).toList();
    return some.isEmpty() ? null : new TermSearch(some, some.size());
  }

  /// Returns a search for rows that have any of the terms; null if the set of terms is incomplete.
  static @Nullable TermSearch anyOf(Terms terms) {
    return terms.tooMany() ? null : new TermSearch(List.copyOf(terms.all()), 1);
  }

  /// Returns a search for rows that have a given fraction of the terms. The fraction is between 0
  /// and 1 and was computed in single precision. Returns null if the set of terms is incomplete or
  /// no term is required.
  static @Nullable TermSearch fractionOf(Terms terms, double fraction) {
    int needed = (int) Math.ceil(terms.all().size() * fraction * (1 - 1e-6));
    return terms.tooMany() || needed == 0 ? null : new TermSearch(List.copyOf(terms.all()), needed);
  }

  /// Returns a search that finds at least the rows that satisfy all predicates; null if there is
  /// none.
  public static @Nullable TermSearch of(List<TermCondition> conditions, EvaluationContext context) {
    List<@Nullable TermSearch> searches = new ArrayList<>();
    conditions.forEach(condition -> searches.add(condition.search(context)));
    return both(searches);
  }

  /// Returns a search that finds at least the documents that match a query; null if there is none.
  static @Nullable TermSearch of(TsQuery query, int part) {
    return switch (query) {
      case TsQuery.Empty _ -> anyOf(new Terms());
      case TsQuery.Not _ -> null;
      case TsQuery.Term term -> {
        Terms one = new Terms();
        if (term.prefix()) {
          one.addBeginning(part, term.lexeme());
        } else {
          one.addLexeme(part, term.lexeme());
        }
        yield allOf(one.all());
      }
      case TsQuery.Pair outermost -> {
        List<TsQuery.Pair> chain = outermost.chain();
        TermSearch search = of(chain.getFirst().left(), part);
        for (TsQuery.Pair pair : chain) {
          TermSearch right = of(pair.right(), part);
          search =
              pair.joint() == TsQuery.Joint.OR
                  ? either(search, right)
                  : both(Arrays.asList(search, right));
        }
        yield search;
      }
    };
  }

  /// Returns a search that finds at least the arrays that satisfy a `query_int`; null if there is
  /// none.
  static @Nullable TermSearch of(BooleanQuery query, int part) {
    if (query.nodes() > ANY_MAX) {
      return null;
    }
    return query
        .<Optional<TermSearch>>fold(
            element -> {
              Terms one = new Terms();
              one.addValue(part, Types.INT4, element);
              return Optional.ofNullable(allOf(one.all()));
            },
            _ -> Optional.empty(),
            (a, b) -> Optional.ofNullable(both(Arrays.asList(a.orElse(null), b.orElse(null)))),
            (a, b) -> Optional.ofNullable(either(a.orElse(null), b.orElse(null))))
        .orElse(null);
  }

  private static @Nullable TermSearch either(
      @Nullable TermSearch left, @Nullable TermSearch right) {
    return left == null || right == null || left.terms.size() + right.terms.size() > ANY_MAX
        ? null
        : new TermSearch(
            Stream.concat(left.terms.stream(), right.terms.stream()).distinct().toList(),
            Math.min(left.needed, right.needed));
  }

  /// @param searches a null element stands for a search that finds all rows
  private static @Nullable TermSearch both(List<@Nullable TermSearch> searches) {
    List<Long> all = new ArrayList<>();
    TermSearch other = null;
    for (TermSearch search : searches) {
      if (search != null && search.needed() == search.terms().size()) {
        all.addAll(search.terms());
      } else if (search != null && (other == null || search.terms().isEmpty())) {
        other = search;
      }
    }
    if (other == null || all.isEmpty()) {
      return other == null ? allOf(all) : other;
    }
    // A row with all required terms and k optional terms has at least `required.size() + k` of the
    // combined terms.
    Set<Long> required = Set.copyOf(Objects.requireNonNull(allOf(all)).terms());
    List<Long> optional = Lists.filter(other.terms(), term -> !required.contains(term));
    int further = Math.max(0, other.needed() - (other.terms().size() - optional.size()));
    return new TermSearch(
        Stream.concat(required.stream(), optional.stream()).toList(), required.size() + further);
  }
}
