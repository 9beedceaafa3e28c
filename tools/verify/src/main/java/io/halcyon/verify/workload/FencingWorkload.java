package io.halcyon.verify.workload;

import io.halcyon.checker.workloads.FencingCheck;
import io.halcyon.verify.database.Locking.Grant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Clients acquire locks and write under their fencing tokens. Each holder simulates a paused
/// process: it never renews its lease, and occasionally writes again, even long after the lease has
/// expired or been revoked.
final class FencingWorkload implements Workload {
  private static final int LOCKS = 4;
  private static final int REMEMBERED = 24;

  private final TxnLog log;

  /// The latest grants, the oldest first. Guarded by itself.
  private final List<Grant> grants = new ArrayList<>();

  FencingWorkload(WorkloadContext context) {
    log = new TxnLog(context.operationsMax());
  }

  @Override
  public List<Step> opening() {
    return List.of();
  }

  @Override
  public OperationOutcome step(Client client) {
    Grant grant = client.chance(30) ? null : anyGrant(client);
    if (grant == null) {
      return acquire(client, "lock" + client.random().nextInt(LOCKS));
    }
    return client.chance(20) ? revoke(client, grant) : write(client, grant);
  }

  /// Prefers recent grants, because some of those still hold their locks.
  private @Nullable Grant anyGrant(Client client) {
    synchronized (grants) {
      return grants.isEmpty() ? null : grants.get(grants.size() - 1 - client.hot(grants.size()));
    }
  }

  private OperationOutcome acquire(Client client, String lock) {
    return log.tell(
        client,
        actions ->
            client
                .session()
                .locks()
                .tryLock(lock)
                .ifPresent(grant -> {
                  actions.add(FencingCheck.granted(lock, grant.token()));
                  synchronized (grants) {
                    grants.add(grant);
                    if (grants.size() > REMEMBERED) {
                      grants.removeFirst();
                    }
                  }
                }));
  }

  private OperationOutcome revoke(Client client, Grant grant) {
    return log.tell(
        client,
        actions -> {
          client.session().locks().revoke(grant);
          actions.add(FencingCheck.revoked(grant.lock(), grant.token()));
        });
  }

  private OperationOutcome write(Client client, Grant grant) {
    return log.tell(
        client,
        actions -> {
          OptionalLong position = client.session().locks().increment(grant);
          actions.addAll(
              position.isPresent()
                  ? FencingCheck.accepted(grant.lock(), grant.token(), position.getAsLong())
                  : List.of(FencingCheck.refused(grant.lock(), grant.token())));
        });
  }

  @Override
  public List<Step> closing() {
    return List.of();
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
