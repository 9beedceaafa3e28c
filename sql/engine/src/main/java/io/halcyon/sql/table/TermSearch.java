package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.value.TsQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rows that have so many of some terms, at least.
///
/// @param needed 1 or more; more than there are terms if no row is searched for
record TermSearch(List<Long> terms, int needed) {
  /// Beyond so many, further terms that rows must have leave out too few to be worth reading.
  private static final int ALL_MAX = 32;

  /// A `tsquery` with more alternatives is checked against every row.
  private static final int ANY_MAX = 2_048;

  /// Returns the search for rows that have all; null if there are none, since any row has those.
  static @Nullable TermSearch allOf(Collection<Long> terms) {
    List<Long> some = terms.stream().distinct().limit(ALL_MAX).toList();
    return some.isEmpty() ? null : new TermSearch(some, some.size());
  }

  /// Returns that for rows that have any; null if they are not all known.
  static @Nullable TermSearch anyOf(Terms terms) {
    return terms.tooMany() ? null : new TermSearch(List.copyOf(terms.all()), 1);
  }

  /// Returns that for rows that have a share of them, from 0 to 1, which was computed in single
  /// precision; null if they are not all known, or none is needed.
  static @Nullable TermSearch shareOf(Terms terms, double share) {
    int needed = (int) Math.ceil(terms.all().size() * share * (1 - 1e-6));
    return terms.tooMany() || needed == 0 ? null : new TermSearch(List.copyOf(terms.all()), needed);
  }

  /// Returns a search that finds at least the rows that meet some conditions; null if there is
  /// none.
  static @Nullable TermSearch of(List<TermCondition> conditions, EvaluationContext context) {
    List<@Nullable TermSearch> searches = new ArrayList<>();
    conditions.forEach(condition -> searches.add(condition.search(context)));
    return both(searches);
  }

  /// Returns one that finds at least the documents that match a query; null if there is none.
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

  private static @Nullable TermSearch either(
      @Nullable TermSearch left, @Nullable TermSearch right) {
    return left == null || right == null || left.terms.size() + right.terms.size() > ANY_MAX
        ? null
        : new TermSearch(
            Stream.concat(left.terms.stream(), right.terms.stream()).distinct().toList(),
            Math.min(left.needed, right.needed));
  }

  /// @param searches null for one that finds all rows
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
    // Who has all of the ones and so many of the others has so many of both together.
    Set<Long> required = Set.copyOf(Objects.requireNonNull(allOf(all)).terms());
    List<Long> optional = Lists.filter(other.terms(), term -> !required.contains(term));
    int further = Math.max(0, other.needed() - (other.terms().size() - optional.size()));
    return new TermSearch(
        Stream.concat(required.stream(), optional.stream()).toList(), required.size() + further);
  }
}
