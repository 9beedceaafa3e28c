package io.halcyon.router.lease;

import com.google.protobuf.ByteString;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.internal.v1.StoredLease;
import io.halcyon.proto.internal.v1.StoredLock;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.AcquireRequest;
import io.halcyon.proto.v1.AcquireResponse;
import io.halcyon.proto.v1.GetHolderRequest;
import io.halcyon.proto.v1.LockHolder;
import io.halcyon.proto.v1.ObserveRequest;
import io.halcyon.proto.v1.ProclaimRequest;
import io.halcyon.proto.v1.ProclaimResponse;
import io.halcyon.proto.v1.ReleaseRequest;
import io.halcyon.proto.v1.ReleaseResponse;
import io.halcyon.router.kv.UserKeys;
import io.halcyon.router.txn.kv.KvTransaction;
import io.halcyon.router.txn.kv.KvTransactions;
import io.halcyon.router.txn.kv.KvTransactions.Outcome;
import io.halcyon.router.txn.kv.KvTransactions.Requester;
import io.halcyon.router.watch.Watches;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Implements distributed locks and leader elections. Thread-safe. Blocks; call it from virtual
/// threads.
public final class Locks {
  private static final int VALUE_BYTES_MAX = 1024;

  /// How often a waiting call checks whether its client is still connected.
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// The response stream of an `Observe` call.
  public interface Observer {
    /// Returns whether the client is still connected.
    boolean isConnected();

    /// Sends a holder. Returns false, without sending, if the client is not ready for more.
    boolean offer(LockHolder holder);
  }

  private record Seen(StoredLock lock, long timestamp) {}

  private final KvTransactions transactions;
  private final Watches watches;
  private final PhysicalClock clock;

  public Locks(KvTransactions transactions, Watches watches, PhysicalClock clock) {
    this.transactions = transactions;
    this.watches = watches;
    this.clock = clock;
  }

  /// Returns the privilege that a lock needs, which is the privilege on its name as a key.
  ///
  /// @throws HalcyonException if the name is not a valid key
  public static List<KeyAccess> uses(KeyRight right, ByteString name) {
    if (name.isEmpty()) {
      throw Records.invalid("a lock's name must not be empty");
    }
    return List.of(KeyAccess.of(right, UserKeys.stored(name).toByteArray()));
  }

  /// @param wanted whether the client still waits
  public AcquireResponse acquire(
      AcquireRequest request, Requester requester, BooleanSupplier wanted) {
    checkValue(request.getValue());
    if (request.getWaitMillis() < 0) {
      throw Records.invalid("the time to wait is out of range");
    }
    Outcome outcome =
        transactions.runOnce(
            transactions.identify(requester, request.getRequestId(), request),
            LeaseKeys.lock(request.getName()),
            txn -> join(txn, request, requester.role()));
    AcquireResponse joined = Records.parse(AcquireResponse.parser(), outcome.answer());
    return joined.getAcquired() || request.getOnlyIfFree() ? joined : await(request, wanted);
  }

  private static AcquireResponse join(KvTransaction txn, AcquireRequest request, long role) {
    long id = request.getLease();
    LeaseTable leases = new LeaseTable(txn);
    LockTable locks = new LockTable(txn);
    StoredLease lease = leases.lockAlive(id, role);
    StoredLock lock = locks.lock(request.getName());
    if (LockTable.place(lock, id) < 0 && (!request.getOnlyIfFree() || lock.getClaimsCount() == 0)) {
      lock = locks.join(request.getName(), lock, id, request.getValue());
      leases.claim(id, lease, request.getName());
    }
    return response(lock, id);
  }

  private AcquireResponse await(AcquireRequest request, BooleanSupplier wanted) {
    long began = clock.monotonicNanos();
    long timeoutNanos =
        request.getWaitMillis() == 0
            ? Long.MAX_VALUE
            : TimeUnit.MILLISECONDS.toNanos(request.getWaitMillis());
    Seen seen = read(request.getName(), 0);
    StoredLock lock = seen.lock();
    try (LockChanges changes =
        new LockChanges(watches, request.getName(), seen.timestamp(), Purpose.LOCK_WAIT)) {
      long left = timeoutNanos;
      while (LockTable.place(lock, request.getLease()) > 0 && left > 0 && wanted.getAsBoolean()) {
        List<StoredLock> versions = changes.poll(Math.min(left, POLL_NANOS));
        lock = versions.isEmpty() ? lock : versions.getLast();
        left = timeoutNanos - (clock.monotonicNanos() - began);
      }
    }
    if (LockTable.place(lock, request.getLease()) < 0) {
      throw Records.refused(
          "lease " + request.getLease() + " has ended, or has left the lock's queue");
    }
    return response(lock, request.getLease());
  }

  private static AcquireResponse response(StoredLock lock, long lease) {
    return LockTable.place(lock, lease) == 0
        ? AcquireResponse.newBuilder().setAcquired(true).setToken(lock.getToken()).build()
        : AcquireResponse.getDefaultInstance();
  }

  public ReleaseResponse release(ReleaseRequest request, Requester requester) {
    Outcome outcome =
        transactions.runOnce(
            transactions.identify(requester, request.getRequestId(), request),
            LeaseKeys.lock(request.getName()),
            txn ->
                ReleaseResponse.newBuilder()
                    .setReleased(leave(txn, request, requester.role()))
                    .build());
    return Records.parse(ReleaseResponse.parser(), outcome.answer());
  }

  private static boolean leave(KvTransaction txn, ReleaseRequest request, long role) {
    long id = request.getLease();
    LeaseTable leases = new LeaseTable(txn);
    LockTable locks = new LockTable(txn);
    StoredLease lease = leases.lock(id);
    LeaseTable.checkOwner(id, lease, role);
    boolean meant =
        request.getToken() == 0
            || response(locks.lock(request.getName()), id).getToken() == request.getToken();
    if (lease == null || !meant || !locks.leave(request.getName(), id)) {
      return false;
    }
    leases.unclaim(id, lease, request.getName());
    return true;
  }

  public ProclaimResponse proclaim(ProclaimRequest request, Requester requester) {
    checkValue(request.getValue());
    ByteString name = request.getFence().getName();
    var _ =
        transactions.runOnce(
            transactions.identify(requester, request.getRequestId(), request),
            LeaseKeys.lock(name),
            txn -> {
              LockTable locks = new LockTable(txn);
              StoredLock.Builder lock = locks.lock(name).toBuilder();
              StoredLease lease = locks.check(request.getFence());
              LeaseTable.checkOwner(lock.getClaims(0).getLease(), lease, requester.role());
              lock.getClaimsBuilder(0).setValue(request.getValue());
              locks.put(name, lock.build());
              return ProclaimResponse.getDefaultInstance();
            });
    return ProclaimResponse.getDefaultInstance();
  }

  public LockHolder holder(GetHolderRequest request, Requester requester) {
    return holder(read(request.getName(), requester.millis()).lock());
  }

  /// Streams the holder and its changes until the client disconnects. A slow client misses some
  /// changes, but never the last.
  public void observe(ObserveRequest request, Observer observer) {
    Seen seen = read(request.getName(), 0);
    LockHolder last = holder(seen.lock());
    try (LockChanges changes =
        new LockChanges(watches, request.getName(), seen.timestamp(), Purpose.OBSERVATION)) {
      boolean sent = observer.offer(last);
      while (observer.isConnected()) {
        boolean changed = false;
        for (StoredLock version : changes.poll(POLL_NANOS)) {
          if (!holder(version).equals(last)) {
            last = holder(version);
            sent = observer.offer(last);
            changed = true;
          }
        }
        if (!sent || (!changed && request.getHeartbeats())) {
          sent |= observer.offer(last);
        }
      }
    }
  }

  private Seen read(ByteString name, long millis) {
    return transactions.read(
        0, millis, txn -> new Seen(new LockTable(txn).get(name), txn.readTimestamp()));
  }

  private static LockHolder holder(StoredLock lock) {
    if (lock.getClaimsCount() == 0) {
      return LockHolder.getDefaultInstance();
    }
    return LockHolder.newBuilder()
        .setHeld(true)
        .setLease(lock.getClaims(0).getLease())
        .setToken(lock.getToken())
        .setValue(lock.getClaims(0).getValue())
        .build();
  }

  private static void checkValue(ByteString value) {
    if (value.size() > VALUE_BYTES_MAX) {
      throw Records.invalid(
          "a holder's value of " + value.size() + " bytes exceeds the limit of " + VALUE_BYTES_MAX);
    }
  }
}
