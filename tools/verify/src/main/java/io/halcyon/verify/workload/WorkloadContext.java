package io.halcyon.verify.workload;

/// The parameters with which a workload is created.
///
/// @param operationsMax how many operations it records at most; more are refused by an
///   IllegalStateException
/// @param transactions whether the database serves transactions; if not, workloads that can do
///   without them issue only single operations
public record WorkloadContext(int operationsMax, boolean transactions) {
  /// @throws IllegalArgumentException if not at least one operation may be recorded
  public WorkloadContext {
    if (operationsMax < 1) {
      throw new IllegalArgumentException("operationsMax must be at least 1: " + operationsMax);
    }
  }
}
