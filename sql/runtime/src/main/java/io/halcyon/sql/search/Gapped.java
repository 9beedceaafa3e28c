package io.halcyon.sql.search;

import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsQuery.Joint;

/// A text search query with its stop words removed. In a phrase they still occupy their positions.
///
/// @param before the number of vacant positions before the query; if the query is empty, within it
/// @param after the number of vacant positions after the query
record Gapped(TsQuery query, int before, int after) {
  static final Gapped STOP_WORD = of(new TsQuery.Empty());

  static Gapped of(TsQuery query) {
    return new Gapped(query, 0, 0);
  }

  Gapped not() {
    return new Gapped(query.not(), before, after);
  }

  Gapped joined(Joint joint, int distance, Gapped right) {
    boolean noLeft = query.nodes() == 0;
    boolean noRight = right.query.nodes() == 0;
    if (joint != Joint.PHRASE) {
      if (noLeft != noRight) {
        return noLeft ? right : this;
      }
      return noLeft && before == right.before ? this : of(query.joined(joint, 0, right.query));
    }
    int gap = Math.min(TsQuery.DISTANCE_MAX, after + distance + right.before);
    return new Gapped(
        query.joined(joint, gap, right.query), noLeft ? gap : before, noRight ? gap : right.after);
  }
}
