package io.halcyon.verify.workload;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/// Runs another workload over rows while one client at a time indexes, validates or rewrites their
/// table. The jobs must not be visible in the history, and afterwards the indexes must match the
/// table.
final class JobsWorkload implements Workload {
  /// The percentage of successful steps that start a job, if none is running.
  private static final int CHANGES_PERCENT = 30;

  private final Workload beside;
  private final AtomicBoolean changing = new AtomicBoolean();

  JobsWorkload(Workload beside) {
    this.beside = beside;
  }

  @Override
  public List<Step> opening() {
    Step fill = client -> OperationOutcome.of(client.session().tables()::fill);
    return Stream.concat(Stream.of(fill), beside.opening().stream()).toList();
  }

  @Override
  public OperationOutcome step(Client client) {
    OperationOutcome recorded = beside.step(client);
    if (recorded != OperationOutcome.OK
        || !client.chance(CHANGES_PERCENT)
        || !changing.compareAndSet(false, true)) {
      return recorded;
    }
    try {
      int choice = client.random().nextInt(Integer.MAX_VALUE);
      OperationOutcome outcome =
          OperationOutcome.of(() -> client.session().tables().runSchemaChangeJob(choice));
      return outcome == OperationOutcome.OK ? inspect(client) : outcome;
    } finally {
      changing.set(false);
    }
  }

  private static OperationOutcome inspect(Client client) {
    return OperationOutcome.of(client.session().tables()::inspect);
  }

  @Override
  public List<Step> closing() {
    return Stream.<Step>concat(beside.closing().stream(), Stream.of(JobsWorkload::inspect))
        .toList();
  }

  @Override
  public WorkloadHistory history() {
    return beside.history();
  }
}
