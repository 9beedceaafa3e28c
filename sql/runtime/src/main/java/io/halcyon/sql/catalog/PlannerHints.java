package io.halcyon.sql.catalog;

/// The attributes of a function that guide PostgreSQL's planner. They have no effect here, but
/// catalogs and dumps show them. The names are stored.
///
/// @param rows the estimated number of rows, if the function returns a set
public record PlannerHints(Parallel parallel, float cost, float rows) {
  public static final PlannerHints DEFAULT = new PlannerHints(Parallel.UNSAFE, 100, 1000);

  /// Whether a function may run in a parallel plan.
  public enum Parallel {
    SAFE,
    RESTRICTED,
    UNSAFE
  }
}
