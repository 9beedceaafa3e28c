package io.halcyon.sql.plan.physical;

import java.util.List;

/// A plan for only those right rows of a join that some left rows can match.
///
/// @param bindings over the left rows
/// @param leftRowsMax if there are more left rows, the join reads its whole right input instead

public record Restriction(Mode mode, List<Binding> bindings, PhysicalPlan plan, long leftRowsMax) {
  /// When the plan runs.
  public enum Mode {
    /// For each batch of left rows, as it arrives.
    LOOKUP,
    /// The same, after small batches were gathered into full ones.
    GATHERED_LOOKUP,
    /// Once, after all left rows were read.
    RUNTIME_FILTER
  }

  public boolean isLookup() {
    return mode != Mode.RUNTIME_FILTER;
  }
}
