package io.halcyon.router.lease;

import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.StoredLease;
import io.halcyon.router.txn.kv.KvTransaction;
import io.halcyon.router.txn.kv.KvTransactions;
import java.util.ArrayList;
import java.util.List;

/// The part of an erasure that concerns leases (docs/internals/erasure.md). A lease keeps the names
/// of its keys after they are deleted, and an expired lease keeps its keys and locks until a router
/// ends it.
///
/// Thread-safe. Calls block, are idempotent, and may throw `HalcyonException`.
public record LeaseErasure(KvTransactions transactions) {
  /// Returns the ids of the leases that have keys or locks.
  public List<Long> leasesInUse() {
    return transactions.read(
        0,
        0,
        txn -> {
          List<Long> ids = new ArrayList<>();
          new LeaseTable(txn)
              .forEach((id, lease) -> {
                if (lease.getEntries() > 0) {
                  ids.add(id);
                }
              });
          return ids;
        });
  }

  /// Ends a lease if it has expired, and otherwise removes the names of its former keys.
  public void erase(long id) {
    // Most leases need nothing, and a lock would delay their renewals.
    if (transactions.read(0, 0, txn -> holdsDeletedData(new LeaseTable(txn), id))) {
      var _ = transactions.update(0, txn -> erase(txn, id));
    }
  }

  private static boolean holdsDeletedData(LeaseTable leases, long id) {
    StoredLease lease = leases.get(id);
    return lease != null
        && (leases.isExpired(lease) || Lists.any(leases.attachments(id), each -> !each.current()));
  }

  /// Returns whether the lease existed.
  private static boolean erase(KvTransaction txn, long id) {
    LeaseTable leases = new LeaseTable(txn);
    StoredLease lease = leases.lock(id);
    if (lease == null) {
      return false;
    }
    if (leases.isExpired(lease)) {
      leases.end(id, lease);
    } else {
      leases.removeDetached(id, lease);
    }
    return true;
  }
}
