package io.halcyon.verify.workload;

import java.util.List;
import java.util.stream.Stream;

/// Runs list-append among many other rows, and also reads all lists with a table scan. The shards'
/// scan cache (docs/internals/mvcc-storage.md#scan-cache) must have no visible effect on the
/// history.
///
/// The other rows lie between the lists, so that a write to one list leaves the others in the
/// cache.
record ScansWorkload(ListAppendWorkload lists) implements Workload {
  private static final int SCANS_PERCENT = 50;

  @Override
  public List<Step> opening() {
    Stream<Step> padding =
        lists.prefixes().stream()
            .map(prefix ->
                client -> OperationOutcome.of(() -> client.session().tables().pad(prefix)));
    return Stream.concat(padding, lists.opening().stream()).toList();
  }

  @Override
  public OperationOutcome step(Client client) {
    return client.chance(SCANS_PERCENT) ? lists.readAll(client) : lists.step(client);
  }

  @Override
  public List<Step> closing() {
    return lists.closing();
  }

  @Override
  public WorkloadHistory history() {
    return lists.history();
  }
}
