package io.halcyon.node.system;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.Compare;
import io.halcyon.proto.v1.ConditionalRequest;
import io.halcyon.proto.v1.Operation;
import io.halcyon.proto.v1.RequestId;
import io.halcyon.proto.v1.Write;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.read.Version;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reads and changes the cluster state in the system shard's {@link StateRecords}. Changes use
/// compare-and-set, so every change of membership, shards or ring is atomic and replicated.
///
/// Reads and writes go through the local replica; writes succeed only on the leader. They bypass
/// the floor and the leases, which themselves depend on this record. A change takes effect when
/// Raft commits it, and is not exposed before.
///
/// Thread-safe; calls block.
public final class SystemShard {
  private static final byte[] HEAD = StateRecords.HEAD.toByteArray();
  private static final int TRIES = 20;
  private static final int TIMEOUT_SECONDS = 5;
  private static final int BATCH_MILLIS = 5;

  /// @param timestamp the timestamp of the head record
  private record Stored(long timestamp, StateRecords records) {}

  private final Replica replica;
  private final long session = Randomness.identity();
  private final AtomicLong sequence = new AtomicLong();
  private final java.util.function.LongSupplier nowMillis;
  private final Object sharing = new Object();
  // The shared confirmation that has not been proposed yet. Guarded by `sharing`.
  private @Nullable CompletableFuture<Boolean> joinable;
  // Cached, because the record is never deleted once it exists.
  private volatile boolean seeded;
  // The records last decoded; most reads find them unchanged.
  private volatile Stored cached = new Stored(0, StateRecords.NONE);

  public SystemShard(Replica replica, java.util.function.LongSupplier nowMillis) {
    this.replica = replica;
    this.nowMillis = nowMillis;
  }

  /// Returns whether an effect of an entry changes the state.
  public static boolean changesState(EntryReader effect) {
    return effect.kind() == EffectKind.PUT && Arrays.equals(effect.key(), HEAD);
  }

  /// Returns the state as the local replica has applied it.
  public Optional<ClusterState> applied() {
    return stored().map(stored -> stored.records().state());
  }

  private Optional<Stored> stored() {
    ShardStore store = replica.store();
    return store.onSnapshot(
        () -> Optional.ofNullable(store.newest(HEAD)).map(head -> decode(head, store)));
  }

  private Stored decode(Version head, ShardStore store) {
    Stored known = cached;
    if (known.timestamp() != head.timestamp()) {
      StateRecords records =
          known.records().read(ByteString.copyFrom(head.value()), () -> snapshots(store));
      known = new Stored(head.timestamp(), records);
      cached = known;
    }
    return known;
  }

  private static List<ByteString> snapshots(ShardStore store) {
    Version snapshot = store.newest(StateRecords.SNAPSHOT.toByteArray());
    return snapshot == null ? List.of() : List.of(ByteString.copyFrom(snapshot.value()));
  }

  /// Writes the initial state, unless a state exists.
  public void seed(ClusterState initial) {
    if (!seeded) {
      if (applied().isEmpty()) {
        swap(0, StateRecords.NONE.writes(initial), 0);
      } else {
        seeded = true;
      }
    }
  }

  /// Applies a change to the current state and replicates the result.
  ///
  /// @param change returns its argument, or an equal one, for "nothing to do"; may be called
  ///   several times
  /// @return the state after the change
  /// @throws HalcyonException with `NotLeader` if this replica does not lead, and whatever `change`
  ///   throws
  public ClusterState update(UnaryOperator<ClusterState> change) {
    return updateIn(0, change);
  }

  /// Returns the term in which this replica leads, 0 if it does not.
  public long term() {
    return replica.leaderTerm();
  }

  /// Like {@link #update}, but only while this replica leads in `term`; 0 for any term.
  public ClusterState updateIn(long term, UnaryOperator<ClusterState> change) {
    for (int i = 0; i < TRIES; i++) {
      Stored stored = stored().orElse(null);
      if (stored == null || !replica.isLeading()) {
        throw notLeader();
      }
      ClusterState before = stored.records().state();
      ClusterState after = change.apply(before);
      if (after.equals(before)) {
        confirm();
        return before;
      }
      ClusterState next = after.toBuilder().setVersion(before.getVersion() + 1).build();
      if (swap(stored.timestamp(), stored.records().writes(next), term)) {
        return next;
      }
    }
    throw new HalcyonException(
        new Failure.Unavailable("the cluster's record is changing too fast; try again"));
  }

  /// Returns once it is certain that this replica led after the call began.
  ///
  /// @throws HalcyonException with `NotLeader` otherwise
  public void confirm() {
    await(replica.internalWrites().confirmLeadership());
  }

  /// Like {@link #confirm}, but waits a few milliseconds and shares one entry among all callers in
  /// that time. Nodes renew their leases simultaneously, and an entry costs the same for one caller
  /// as for all.
  void confirmBatched() {
    CompletableFuture<Boolean> shared;
    boolean first;
    synchronized (sharing) {
      CompletableFuture<Boolean> open = joinable;
      first = open == null;
      shared = open == null ? new CompletableFuture<>() : open;
      joinable = shared;
    }
    if (first) {
      try {
        var _ = new CountDownLatch(1).await(BATCH_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      // Every caller so far arrived before the entry is proposed. Later callers need another entry.
      synchronized (sharing) {
        joinable = null;
      }
      var _ =
          replica
              .internalWrites()
              .confirmLeadership()
              .whenComplete((yes, failed) -> shared.complete(failed == null && yes));
    }
    await(shared);
  }

  private void await(CompletableFuture<Boolean> confirmation) {
    boolean confirmed;
    try {
      confirmed = confirmation.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      confirmed = false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      confirmed = false;
    }
    if (!confirmed) {
      throw notLeader();
    }
  }

  private boolean swap(long expectedTimestamp, Map<ByteString, ByteString> writes, long term) {
    ConditionalRequest.Builder request =
        ConditionalRequest.newBuilder()
            .setRequestId(
                RequestId.newBuilder()
                    .setSession(session)
                    .setSequence(sequence.incrementAndGet())
                    .setCreatedMillis(nowMillis.getAsLong()))
            .addCompares(
                Compare.newBuilder()
                    .setKey(StateRecords.HEAD)
                    .setTarget(Compare.Target.TIMESTAMP)
                    .setOperator(Compare.Operator.EQUAL)
                    .setTimestamp(expectedTimestamp));
    writes.forEach((key, value) ->
        request.addThen(
            Operation.newBuilder()
                .setWrite(
                    Write.newBuilder()
                        .setKey(key)
                        .setPut(Write.Put.newBuilder().setValue(value)))));
    Call call = Call.newBuilder().setConditional(request).build();
    CallResult result = replica.internalWrites().callAndWait(call, TIMEOUT_SECONDS * 1000, term);
    return result.getConditional().getSucceeded();
  }

  /// Returns a time after which no entry of another leader has arrived; empty if unknown.
  OptionalLong lastArrivalNanos() {
    return replica.lastArrivalNanos();
  }

  HalcyonException notLeader() {
    return new HalcyonException(new Failure.NotLeader(replica.shard(), replica.leaderHint()));
  }
}
