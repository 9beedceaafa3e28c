package io.halcyon.verify.workload;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;

/// The outcome of one client operation.
public enum OperationOutcome {
  /// The read or write succeeded.
  OK,
  /// It certainly had no effect.
  FAILED,
  /// It may have taken effect, or may still do so. Its process must not issue further operations.
  AMBIGUOUS;

  /// Runs a possible write that is not recorded in the history.
  static OperationOutcome of(Runnable write) {
    try {
      write.run();
      return OK;
    } catch (HalcyonException e) {
      return ofWrite(e.failure());
    }
  }

  /// Classifies a write's failure by the Java client's contract. The contract is trusted, so that
  /// the checkers detect a failure that wrongly claims to have had no effect.
  static OperationOutcome ofWrite(Failure failure) {
    return switch (failure) {
      case Failure.NotLeader _,
          Failure.NotOwner _,
          Failure.Unavailable _,
          Failure.Blocked _,
          Failure.Overloaded _,
          Failure.DeadlineExceeded _,
          Failure.Invalid _,
          Failure.Denied _,
          Failure.Unsupported _,
          Failure.WrongValue _,
          Failure.OutOfRange _,
          Failure.ClockSkew _,
          Failure.OfTransaction _ ->
          FAILED;
      case Failure.Ambiguous _,
          Failure.RetryWindowPassed _,
          Failure.Corrupted _,
          Failure.Internal _ ->
          AMBIGUOUS;
    };
  }
}
