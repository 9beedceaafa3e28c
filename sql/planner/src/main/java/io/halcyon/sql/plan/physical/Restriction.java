package io.halcyon.sql.plan.physical;

import java.util.List;

/// A plan that reads only the right rows of a join that can match the given left rows.
///
/// @param bindings the runtime values of `plan`, computed from the left rows
/// @param leftRowsMax if there are more left rows, the join reads its whole right input instead

public record Restriction(Mode mode, List<Binding> bindings, PhysicalPlan plan, long leftRowsMax) {
  /// When the plan runs.
  public enum Mode {
    /// For each batch of left rows, as it arrives.
    LOOKUP,
    /// For each batch of left rows, after small batches have been coalesced into full ones.
    GATHERED_LOOKUP,
    /// Once, after all left rows were read.
    RUNTIME_FILTER
  }

  public boolean isLookup() {
    return mode != Mode.RUNTIME_FILTER;
  }
}
