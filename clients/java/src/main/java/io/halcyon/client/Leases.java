package io.halcyon.client;

import com.google.protobuf.ByteString;
import io.halcyon.client.rpc.UnaryMethod;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.v1.GrantLeaseRequest;
import io.halcyon.proto.v1.KeepAliveRequest;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.proto.v1.LeaseStatus;
import io.halcyon.proto.v1.ListLeasedKeysRequest;
import io.halcyon.proto.v1.ListLeasedKeysResponse;
import io.halcyon.proto.v1.RevokeLeaseRequest;
import io.halcyon.proto.v1.TimeToLiveRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Grants, renews and revokes leases. When a lease expires or is revoked, the cluster atomically
/// deletes its keys and releases its locks. A lease belongs to the role that it was granted to.
/// Thread-safe.
public final class Leases {
  private final RetriedCalls calls;

  Leases(RetriedCalls calls) {
    this.calls = calls;
  }

  /// Grants a lease, and renews it in the background until it is closed.
  ///
  /// @param ttl 1 second to 365 days. To survive a failover, the lease needs a TTL longer than the
  ///   failover
  public Lease grant(Duration ttl) {
    long sentNanos = calls.session().nowNanos();
    return Lease.start(this, calls.session(), create(ttl), ttl, sentNanos);
  }

  /// Grants a lease and returns its ID. The caller must renew it with [#keepAlive].
  public long create(Duration ttl) {
    GrantLeaseRequest request =
        GrantLeaseRequest.newBuilder()
            .setTtlMillis(Limits.ttlMillis(ttl))
            .setRequestId(calls.nextId())
            .build();
    return calls.write(UnaryMethod.GRANT, request).getLease();
  }

  /// Renews an existing lease in the background until the returned [Lease] is closed.
  ///
  /// @return empty if the lease has ended
  public Optional<Lease> adopt(long id) {
    long sentNanos = calls.session().nowNanos();
    LeaseStatus status = calls.hedged(UnaryMethod.KEEP_ALIVE, renewal(id), calls.timeout());
    return status.getAlive()
        ? Optional.of(
            Lease.start(
                this, calls.session(), id, Duration.ofMillis(status.getTtlMillis()), sentNanos))
        : Optional.empty();
  }

  /// Renews a lease once, which resets its time to live. Returns false if the lease has ended.
  public boolean keepAlive(long id) {
    return keepAlive(id, calls.timeout());
  }

  boolean keepAlive(long id, Duration within) {
    return calls.hedged(UnaryMethod.KEEP_ALIVE, renewal(id), within).getAlive();
  }

  private static KeepAliveRequest renewal(long id) {
    return KeepAliveRequest.newBuilder().setLease(id).build();
  }

  /// Revokes a lease. Returns false if it did not exist.
  public boolean revoke(long id) {
    RevokeLeaseRequest request =
        RevokeLeaseRequest.newBuilder().setLease(id).setRequestId(calls.nextId()).build();
    return calls.write(UnaryMethod.REVOKE, request).getExisted();
  }

  /// The keys of a range that are attached to leases in one snapshot.
  ///
  /// @param keys in no order and without values; each expires at the deadline of its lease
  public record LeasedKeys(HlcTimestamp timestamp, List<Entry> keys) {
    public LeasedKeys {
      keys = List.copyOf(keys);
    }
  }

  /// Returns the keys of a range that are attached to the leases of any role. It reads the present
  /// unless the options name a timestamp.
  public LeasedKeys keys(KeyRange range, ReadOptions options) {
    ListLeasedKeysRequest.Builder request =
        ListLeasedKeysRequest.newBuilder()
            .setStart(KeyWrites.bound(range.start()))
            .setEnd(KeyWrites.bound(range.end()))
            .setAtTimestamp(options instanceof ReadOptions.At at ? at.timestamp().packed() : 0);
    List<Entry> keys = new ArrayList<>();
    do {
      ListLeasedKeysResponse page = calls.read(UnaryMethod.LIST_LEASED_KEYS, request.build());
      for (KeyValue key : page.getKeysList()) {
        keys.add(
            new Entry(
                key.getKey().toByteArray(),
                new byte[0],
                new HlcTimestamp(key.getTimestamp()),
                key.getExpiresAtMillis()));
      }
      request.setAtTimestamp(page.getReadTimestamp()).setPageToken(page.getNextPageToken());
    } while (request.getPageToken() != 0);
    return new LeasedKeys(new HlcTimestamp(request.getAtTimestamp()), keys);
  }

  /// Returns a lease's remaining time and its keys; empty if the lease has ended.
  public Optional<LeaseInfo> timeToLive(long id) {
    LeaseStatus status =
        calls.read(
            UnaryMethod.TIME_TO_LIVE,
            TimeToLiveRequest.newBuilder().setLease(id).setKeys(true).build());
    if (!status.getAlive()) {
      return Optional.empty();
    }
    return Optional.of(
        new LeaseInfo(
            id,
            Duration.ofMillis(status.getTtlMillis()),
            Duration.ofMillis(status.getRemainingMillis()),
            status.getKeysList().stream().map(ByteString::toByteArray).toList()));
  }
}
