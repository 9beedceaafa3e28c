package io.halcyon.verify.workload;

import java.util.ArrayList;
import java.util.List;

/// Wraps a workload that needs tables, and creates them before it begins.
record TableBackedWorkload(Workload workload) implements Workload {
  @Override
  public List<Step> opening() {
    List<Step> steps = new ArrayList<>();
    steps.add(client -> OperationOutcome.of(client.session().tables()::create));
    steps.addAll(workload.opening());
    return steps;
  }

  @Override
  public OperationOutcome step(Client client) {
    return workload.step(client);
  }

  @Override
  public List<Step> closing() {
    return workload.closing();
  }

  @Override
  public WorkloadHistory history() {
    return workload.history();
  }
}
