package io.halcyon.client;

import java.util.List;

/// An atomic if-then-else operation. If all conditions hold, the `then` branch runs; if not, the
/// `otherwise` branch runs.
///
/// ```java
/// client.conditional(
///     Conditional.when(Condition.absent("{job1}.owner"))
///         .then(Write.put("{job1}.owner", "me"), Write.increment("{job1}.term", 1))
///         .otherwise(Action.get("{job1}.owner")));
/// ```
///
/// Keys with the same hash tag `{...}` are on the same shard. If the keys are on several shards,
/// the operation runs as a transaction and its results are limited to 64 KiB. Immutable.
public record Conditional(
    List<Condition> conditions, List<Action> thenActions, List<Action> otherwiseActions) {
  public Conditional {
    conditions = List.copyOf(conditions);
    thenActions = List.copyOf(thenActions);
    otherwiseActions = List.copyOf(otherwiseActions);
  }

  public static Conditional when(Condition... conditions) {
    return new Conditional(List.of(conditions), List.of(), List.of());
  }

  public Conditional then(Action... actions) {
    return new Conditional(conditions, List.of(actions), otherwiseActions);
  }

  public Conditional otherwise(Action... actions) {
    return new Conditional(conditions, thenActions, List.of(actions));
  }
}
