package io.halcyon.sql.execute.join;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.plan.physical.Alternatives;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the candidates of a join on {@link Alternatives}, with one hash table for each
/// alternative. Owned by one thread.

final class MultiHashSearch implements JoinCandidateSearch.Search {
  private final List<Alternatives.Match> matches;
  private final EvaluationContext context;
  private final List<Map<GroupKey, List<Integer>>> tables = new ArrayList<>();

  MultiHashSearch(Alternatives alternatives, Batch right, EvaluationContext context) {
    this.matches = alternatives.matches();
    this.context = context;
    for (Alternatives.Match match : matches) {
      Map<GroupKey, List<Integer>> table = new HashMap<>();
      IntFunction<List<GroupKey>> keys = keys(match, match.right(), right);
      for (int row = 0; row < right.size(); row++) {
        for (GroupKey key : keys.apply(row)) {
          table.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(row);
        }
      }
      tables.add(table);
    }
  }

  /// Returns a function from a row's position to its distinct non-NULL keys.
  private IntFunction<List<GroupKey>> keys(
      Alternatives.Match match, Alternatives.Values side, Batch rows) {
    Vector all = JoinCandidateSearch.evaluate(side.expression(), rows, context);
    List<SqlType> type = List.of(match.left().type());
    return row -> {
      Stream<Object> values =
          side.elements() && all.get(row) instanceof SqlArray array
              ? Arrays.stream(array.elements()).filter(Objects::nonNull)
              : Stream.ofNullable(all.get(row));
      return values
          .map(value -> GroupKey.of(type, new @Nullable Object[] {value}))
          .distinct()
          .toList();
    };
  }

  @Override
  public IntFunction<JoinCandidateSearch.Candidates> of(Batch left) {
    List<IntFunction<List<GroupKey>>> keys =
        Lists.map(matches, match -> keys(match, match.left(), left));
    return row -> {
      List<Integer> found = new ArrayList<>();
      for (int i = 0; i < matches.size(); i++) {
        for (GroupKey key : keys.get(i).apply(row)) {
          found.addAll(tables.get(i).getOrDefault(key, List.of()));
        }
      }
      int[] rows = found.stream().mapToInt(Integer::intValue).sorted().distinct().toArray();
      return new JoinCandidateSearch.Candidates(rows, 0, rows.length);
    };
  }
}
