package io.halcyon.verify.run;

/// Injects faults into a cluster while workloads run.
public interface FaultInjector {
  /// Injects no faults.
  FaultInjector NONE = (_, _) -> {};

  /// Injects faults until there are no more or the run is over, and heals all of them before it
  /// returns.
  ///
  /// @param stop signals when the clients stop
  /// @param faults records each fault
  void run(Stop stop, FaultLog faults) throws InterruptedException;

  /// Returns whether the run ends when {@link #run} returns, rather than continuing for its full
  /// length.
  default boolean endsRun() {
    return false;
  }

  /// Returns whether it has traffic of its own, so that the run needs no client of a workload.
  default boolean hasTraffic() {
    return false;
  }

  /// Returns whether the clients continue past the run's length until {@link #run} returns. It must
  /// then keep time itself.
  default boolean prolongsRun() {
    return false;
  }
}
