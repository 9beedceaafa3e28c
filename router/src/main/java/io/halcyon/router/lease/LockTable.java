package io.halcyon.router.lease;

import com.google.protobuf.ByteString;
import io.halcyon.proto.internal.v1.StoredLease;
import io.halcyon.proto.internal.v1.StoredLock;
import io.halcyon.proto.v1.Fence;
import io.halcyon.router.txn.kv.KvTransaction;
import io.halcyon.txn.record.Value;
import org.jspecify.annotations.Nullable;

/// Reads and writes locks within one transaction. A lock is a queue of leases, and the first lease
/// holds it. A lock with no holder has no record.
final class LockTable {
  private static final int CLAIMS_MAX = 900;

  private final KvTransaction txn;

  LockTable(KvTransaction txn) {
    this.txn = txn;
  }

  StoredLock get(ByteString name) {
    return parse(txn.get(LeaseKeys.lock(name)));
  }

  /// As [#get], for update.
  StoredLock lock(ByteString name) {
    return parse(txn.lock(LeaseKeys.lock(name)));
  }

  private static StoredLock parse(@Nullable Value value) {
    return value == null
        ? StoredLock.getDefaultInstance()
        : Records.parse(StoredLock.parser(), value);
  }

  /// Returns a lease's position in the queue: 0 for the holder, -1 if it is not queued.
  static int place(StoredLock lock, long lease) {
    return lock.getClaimsList().stream().map(StoredLock.Claim::getLease).toList().indexOf(lease);
  }

  /// Appends a lease to the queue of a locked record, and returns the new record.
  StoredLock join(ByteString name, StoredLock before, long lease, ByteString value) {
    if (before.getClaimsCount() >= CLAIMS_MAX) {
      throw Records.invalid("at most " + CLAIMS_MAX + " leases may hold or wait for one lock");
    }
    StoredLock.Builder lock =
        before.toBuilder().addClaims(StoredLock.Claim.newBuilder().setLease(lease).setValue(value));
    if (before.getClaimsCount() == 0) {
      lock.setToken(nextToken(before));
    }
    put(name, lock.build());
    return lock.build();
  }

  /// Takes a lease out of the queue; returns whether it was in it.
  boolean leave(ByteString name, long lease) {
    StoredLock before = lock(name);
    int place = place(before, lease);
    if (place >= 0) {
      long token = place == 0 ? nextToken(before) : before.getToken();
      put(name, before.toBuilder().removeClaims(place).setToken(token).build());
    }
    return place >= 0;
  }

  /// A fencing token is never above the timestamp of the commit that issues it. A snapshot that
  /// sees the record's deletion is therefore above all earlier tokens, even though the record is
  /// gone.
  private long nextToken(StoredLock before) {
    return Math.max(before.getToken() + 1, txn.readTimestamp());
  }

  void put(ByteString name, StoredLock lock) {
    txn.write(LeaseKeys.lock(name), lock.getClaimsCount() == 0 ? null : Records.value(lock));
  }

  /// Reads the lock, so that the transaction commits only while the token is the holder's.
  ///
  /// @return the holder's lease
  /// @throws HalcyonException with `WrongValue` if the token is stale
  StoredLease check(Fence fence) {
    StoredLock lock = get(fence.getName());
    if (lock.getClaimsCount() > 0 && lock.getToken() == fence.getToken()) {
      LeaseTable leases = new LeaseTable(txn);
      StoredLease lease = leases.get(lock.getClaims(0).getLease());
      if (lease != null && !leases.isExpired(lease)) {
        return lease;
      }
    }
    throw Records.refused(
        "stale fencing token: the lock is not held under "
            + Long.toUnsignedString(fence.getToken())
            + "; nothing was written");
  }
}
