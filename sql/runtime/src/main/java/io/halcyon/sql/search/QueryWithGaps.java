package io.halcyon.sql.search;

import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsQuery.Joint;

/// A text search query with its stop words removed. In a phrase they still occupy their positions.
///
/// @param before the number of vacant positions before the query; if the query is empty, within it
/// @param after the number of vacant positions after the query
record QueryWithGaps(TsQuery query, int before, int after) {
  static final QueryWithGaps STOP_WORD = of(new TsQuery.Empty());

  static QueryWithGaps of(TsQuery query) {
    return new QueryWithGaps(query, 0, 0);
  }

  QueryWithGaps not() {
    return new QueryWithGaps(query.not(), before, after);
  }

  QueryWithGaps joined(Joint joint, int distance, QueryWithGaps right) {
    boolean noLeft = query.nodes() == 0;
    boolean noRight = right.query.nodes() == 0;
    if (joint != Joint.PHRASE) {
      if (noLeft != noRight) {
        return noLeft ? right : this;
      }
      return noLeft && before == right.before ? this : of(query.joined(joint, 0, right.query));
    }
    int gap = Math.min(TsQuery.DISTANCE_MAX, after + distance + right.before);
    return new QueryWithGaps(
        query.joined(joint, gap, right.query), noLeft ? gap : before, noRight ? gap : right.after);
  }
}
