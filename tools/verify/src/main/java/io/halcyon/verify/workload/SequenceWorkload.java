package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import java.util.List;

/// All clients take values from one sequence. The values must be unique and increasing.
final class SequenceWorkload implements Workload {
  static final String GIVEN = "sequence";

  private final TxnLog log;

  SequenceWorkload(WorkloadContext context) {
    log = new TxnLog(context.operationsMax());
  }

  @Override
  public List<Step> opening() {
    return List.of();
  }

  @Override
  public OperationOutcome step(Client client) {
    return log.write(
        client,
        null,
        writer -> List.of(new Action.Append(GIVEN, writer.session().tables().next())));
  }

  @Override
  public List<Step> closing() {
    return List.of(this::step);
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
