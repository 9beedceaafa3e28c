package io.halcyon.sql.plan.explain;

import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One node of the output of `EXPLAIN`.
///
/// @param plan supplies the estimates; null for a heading such as `SubPlan 1`
/// @param details the detail texts by label, in display order

public record PlanNode(
    String name,
    @Nullable PhysicalPlan plan,
    OperatorProfile actual,
    Map<String, List<String>> details,
    List<PlanNode> inputs) {
  public static PlanNode heading(String name, List<PlanNode> inputs) {
    return new PlanNode(name, null, new OperatorProfile(), Map.of(), inputs);
  }

  /// Returns a copy with more detail texts under a label.
  public PlanNode with(String label, List<String> texts) {
    if (texts.isEmpty()) {
      return this;
    }
    Map<String, List<String>> more = new LinkedHashMap<>(details);
    more.merge(label, texts, PlanNode::concat);
    return new PlanNode(name, plan, actual, Collections.unmodifiableMap(more), inputs);
  }

  PlanNode withIf(boolean shown, String label, String text) {
    return shown ? with(label, List.of(text)) : this;
  }

  /// Returns a copy with more inputs.
  public PlanNode over(List<PlanNode> more) {
    return new PlanNode(name, plan, actual, details, concat(inputs, more));
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
