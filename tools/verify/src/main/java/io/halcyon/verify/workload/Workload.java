package io.halcyon.verify.workload;

import java.util.List;

/// One run of a workload, which generates operations and records them. Thread-safe; each client has
/// one operation in flight at a time.
///
/// Operations may throw {@link io.halcyon.verify.database.WrongAnswerException} after they were
/// recorded as failed. For the same seed a client issues the same operations, except where they
/// depend on what it read.
public interface Workload {
  /// An action of a client, whose outcome is recorded.
  interface Step {
    OperationOutcome run(Client client);
  }

  /// Returns the steps that must succeed, in order, before clients begin. Each may be retried.
  List<Step> opening();

  /// Runs the client's next operation.
  OperationOutcome step(Client client);

  /// Returns the final reads, which run when nothing else is in flight. Each may be retried.
  List<Step> closing();

  /// Returns the recorded history. Call it when no operation is in flight.
  WorkloadHistory history();
}
