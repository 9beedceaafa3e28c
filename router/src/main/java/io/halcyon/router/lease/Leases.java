package io.halcyon.router.lease;

import com.google.protobuf.ByteString;
import io.halcyon.proto.internal.v1.StoredLease;
import io.halcyon.proto.v1.GrantLeaseRequest;
import io.halcyon.proto.v1.KeepAliveRequest;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.proto.v1.LeaseStatus;
import io.halcyon.proto.v1.ListLeasedKeysRequest;
import io.halcyon.proto.v1.ListLeasedKeysResponse;
import io.halcyon.proto.v1.RevokeLeaseRequest;
import io.halcyon.proto.v1.RevokeLeaseResponse;
import io.halcyon.proto.v1.TimeToLiveRequest;
import io.halcyon.router.kv.UserKeys;
import io.halcyon.router.txn.kv.KvTransactions;
import io.halcyon.router.txn.kv.KvTransactions.IdentifiedRequest;
import io.halcyon.router.txn.kv.KvTransactions.Outcome;
import io.halcyon.router.txn.kv.KvTransactions.Requester;
import io.halcyon.txn.record.Span;
import java.time.Duration;

/// Grants, renews, revokes and describes leases. Thread-safe. Blocks; call it from virtual threads.
public final class Leases {
  private static final Duration TTL_MIN = Duration.ofSeconds(1);
  private static final Duration TTL_MAX = Duration.ofDays(365);

  private static final int PAGE_LEASES = 64;

  /// A page of keys ends with the lease that takes it past this size.
  private static final int PAGE_BYTES = 1 << 20;

  private final KvTransactions transactions;

  public Leases(KvTransactions transactions) {
    this.transactions = transactions;
  }

  public LeaseStatus grant(GrantLeaseRequest request, Requester requester) {
    long ttl = request.getTtlMillis();
    if (ttl < TTL_MIN.toMillis() || ttl > TTL_MAX.toMillis()) {
      throw Records.invalid(
          "a lease's time to live must be 1 second to 365 days: "
              + Long.toUnsignedString(ttl)
              + " ms");
    }
    IdentifiedRequest named = transactions.identify(requester, request.getRequestId(), request);
    // A retry derives the same lease id, so it finds the outcome on the same shard.
    long id = Math.max(1, named.fingerprint().request() >>> 1);
    Outcome outcome =
        transactions.runOnce(
            named,
            LeaseKeys.lease(id),
            txn -> {
              LeaseTable leases = new LeaseTable(txn);
              if (leases.get(id) != null) {
                throw Records.invalid("lease " + id + " exists: ask again with a new request id");
              }
              StoredLease lease =
                  StoredLease.newBuilder()
                      .setRole(requester.role())
                      .setTtlMillis(ttl)
                      .setDeadlineMillis(txn.nowMillis() + ttl)
                      .build();
              leases.schedule(id, lease);
              return alive(id, lease, ttl).build();
            });
    return Records.parse(LeaseStatus.parser(), outcome.answer());
  }

  public LeaseStatus keepAlive(KeepAliveRequest request, Requester requester) {
    long id = request.getLease();
    return transactions.update(
        requester.millis(),
        txn -> {
          LeaseTable leases = new LeaseTable(txn);
          StoredLease lease = leases.lock(id);
          LeaseTable.checkOwner(id, lease, requester.role());
          if (lease == null) {
            return gone(id);
          }
          if (leases.isExpired(lease)) {
            // Otherwise a router with a slower clock could still renew it.
            leases.end(id, lease);
            return gone(id);
          }
          long deadline =
              Math.max(lease.getDeadlineMillis(), txn.nowMillis() + lease.getTtlMillis());
          leases.put(id, lease.toBuilder().setDeadlineMillis(deadline).build());
          return alive(id, lease, lease.getTtlMillis()).build();
        });
  }

  public RevokeLeaseResponse revoke(RevokeLeaseRequest request, Requester requester) {
    long id = request.getLease();
    Outcome outcome =
        transactions.runOnce(
            transactions.identify(requester, request.getRequestId(), request),
            LeaseKeys.lease(id),
            txn -> {
              LeaseTable leases = new LeaseTable(txn);
              StoredLease lease = leases.lock(id);
              LeaseTable.checkOwner(id, lease, requester.role());
              if (lease != null) {
                leases.end(id, lease);
              }
              return RevokeLeaseResponse.newBuilder().setExisted(lease != null).build();
            });
    return Records.parse(RevokeLeaseResponse.parser(), outcome.answer());
  }

  public LeaseStatus timeToLive(TimeToLiveRequest request, Requester requester) {
    long id = request.getLease();
    return transactions.read(
        0,
        requester.millis(),
        txn -> {
          LeaseTable leases = new LeaseTable(txn);
          StoredLease lease = leases.get(id);
          LeaseTable.checkOwner(id, lease, requester.role());
          if (lease == null || leases.isExpired(lease)) {
            return gone(id);
          }
          long remaining =
              Math.clamp(lease.getDeadlineMillis() - txn.nowMillis(), 1, lease.getTtlMillis());
          LeaseStatus.Builder status = alive(id, lease, remaining);
          if (request.getKeys()) {
            leases.attachments(id).stream()
                .filter(LeaseTable.Attachment::current)
                .map(LeaseTable.Attachment::key)
                .sorted()
                .forEach(key -> status.addKeys(UserKeys.user(ByteString.copyFrom(key.bytes()))));
          }
          return status.build();
        });
  }

  /// Returns a page of the attached keys of a range. Its token is the id of its last lease.
  public ListLeasedKeysResponse listKeys(ListLeasedKeysRequest request, Requester requester) {
    Span range = UserKeys.range(request.getStart(), request.getEnd());
    return transactions.readAsAsked(
        request.getAtTimestamp(),
        requester.millis(),
        txn -> {
          LeaseTable leases = new LeaseTable(txn);
          var page = ListLeasedKeysResponse.newBuilder();
          long bytes = 0;
          for (var lease : leases.after(request.getPageToken(), PAGE_LEASES).entrySet()) {
            for (LeaseTable.Attachment each : leases.attachments(lease.getKey(), range::contains)) {
              if (each.current()) {
                KeyValue key = pair(each, lease.getValue());
                page.addKeys(key);
                bytes += key.getSerializedSize();
              }
            }
            page.setNextPageToken(lease.getKey());
            if (bytes >= PAGE_BYTES) {
              break;
            }
          }
          return page.setReadTimestamp(txn.readTimestamp()).build();
        });
  }

  private static KeyValue pair(LeaseTable.Attachment attached, StoredLease lease) {
    return KeyValue.newBuilder()
        .setKey(UserKeys.user(ByteString.copyFrom(attached.key().bytes())))
        .setTimestamp(attached.timestamp())
        .setExpiresAtMillis(lease.getDeadlineMillis())
        .build();
  }

  private static LeaseStatus.Builder alive(long id, StoredLease lease, long remainingMillis) {
    return LeaseStatus.newBuilder()
        .setLease(id)
        .setAlive(true)
        .setTtlMillis(lease.getTtlMillis())
        .setRemainingMillis(remainingMillis);
  }

  private static LeaseStatus gone(long id) {
    return LeaseStatus.newBuilder().setLease(id).build();
  }
}
