package io.halcyon.node.replica.maintenance;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.idempotency.StoredResponse;
import io.halcyon.node.replica.command.Evaluator;
import io.halcyon.node.replica.command.GcHorizonRecord;
import io.halcyon.node.replica.command.StoredWriteOutcome;
import io.halcyon.node.replica.ownership.OwnershipChanges;
import io.halcyon.node.replica.ownership.Purge;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.write.InternalWrites;
import io.halcyon.proto.internal.v1.EraseRecordsRequest;
import io.halcyon.proto.internal.v1.EraseRecordsResponse;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.transaction.ErasurePage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// A shard's replicated part of an erasure (docs/internals/erasure.md). Everything goes through the
/// log, so replicas stay equal and a new leader continues at the same cursor.
///
/// Thread-safe. Calls block, and may throw {@link HalcyonException}.
public final class ReplicaErasure {
  /// Each replica deletes its old buckets when this is set, so that no token move copies them
  /// later.
  private static final byte[] SWEPT = "swept".getBytes(StandardCharsets.UTF_8);

  /// The generation of the last erasure. All removals of that erasure precede this record in the
  /// log.
  private static final byte[] GENERATION = "erasure".getBytes(StandardCharsets.UTF_8);

  private static final int COMMIT_SECONDS_MAX = 15;
  private static final byte[] ERASED_RESPONSE =
      new StoredWriteOutcome(
              0,
              new Evaluator.Result(
                  new byte[0], new Failure.RetryWindowPassed("the response was erased")))
          .encodeResponse();

  private final ReplicaRole role;
  private final ReplicaData data;
  private final InternalWrites internalWrites;
  private final OwnershipChanges ownershipChanges;
  private final Purge purge;
  private final LongSupplier protectedRequestsFrom;

  /// @param protectedRequestsFrom supplies the creation time from which request outcomes must be
  ///   retained
  public ReplicaErasure(
      ReplicaRole role,
      ReplicaData data,
      InternalWrites internalWrites,
      OwnershipChanges ownershipChanges,
      Purge purge,
      LongSupplier protectedRequestsFrom) {
    this.role = role;
    this.data = data;
    this.internalWrites = internalWrites;
    this.ownershipChanges = ownershipChanges;
    this.purge = purge;
    this.protectedRequestsFrom = protectedRequestsFrom;
  }

  /// Handles an applied metadata record. Called by the apply thread.
  public static void applied(byte[] name, ShardStore store) {
    if (Arrays.equals(name, SWEPT)) {
      store.erasable().deleteOldBuckets();
    }
  }

  /// Repeats the deletion for a store that was opened: it may have been flushed just before {@link
  /// #applied}.
  public static void restored(ShardStore store) {
    if (store.meta(SWEPT) != null) {
      store.erasable().deleteOldBuckets();
    }
  }

  /// Executes one page of a step, at the leader.
  ///
  /// @param retryWindowStart older outcomes may have been dropped by some replicas only, so the
  ///   deduplication horizon is raised that far too
  public EraseRecordsResponse step(EraseRecordsRequest request, long retryWindowStart) {
    // Proves that the store has everything that was committed before the call.
    commit(internalWrites.confirmLeadership());
    ShardStore store = data.store();
    var page = new ErasurePage(store, request.getHorizon());
    long millis = HlcTimestamp.millisOf(request.getHorizon());
    var response = EraseRecordsResponse.newBuilder();
    byte[] cursor = request.getCursor().toByteArray();
    if (purge.hasForeignRecords()) {
      return response.setObstacle("the other half of a split is being purged").build();
    }
    switch (request.getStep()) {
      case SURVEY -> {
        cursor = page.survey(cursor);
        if (!store.expired(millis, 1, data::owns).isEmpty()) {
          response.setObstacle("expired keys are being deleted");
        }
      }
      case FENCE -> {
        if (cursor.length == 0) {
          refuseRequestsBefore(
              Math.max(millis, Math.min(retryWindowStart, protectedRequestsFrom.getAsLong())));
        }
        cursor = page.intents(cursor);
        if (page.hasOldIntents()) {
          response.setObstacle("an earlier transaction has unresolved intents");
        }
      }
      case SWEEP -> cursor = sweep(store, page, cursor, request.getHorizon());
      case STEP_UNSPECIFIED, UNRECOGNIZED ->
          throw new HalcyonException(new Failure.Invalid("unknown step of an erasure"));
    }
    return response
        .setCursor(ByteString.copyFrom(cursor))
        .setNewestMillis(Math.max(page.newestMillis(), HlcTimestamp.millisOf(store.maxTimestamp())))
        .build();
  }

  /// Raises the deduplication horizon in a separate entry, so that no intent of an older request
  /// can follow it.
  private void refuseRequestsBefore(long millis) {
    commit(
        ownershipChanges.submit(entry -> {
          entry.forgetBefore(millis);
          return null;
        }));
  }

  private byte[] sweep(ShardStore store, ErasurePage page, byte[] cursor, long horizon) {
    EntryWriter removals = new EntryWriter().begin(0);
    byte[] next =
        page.sweep(
            cursor,
            stored -> StoredResponse.encode(StoredResponse.fingerprint(stored), ERASED_RESPONSE),
            removals);
    if (next.length == 0) {
      removals.meta(SWEPT, new byte[] {1});
    }
    // Old reads are rejected before anything is removed. The page lacks the versions that this
    // replica has already collected, so the other replicas must collect as far.
    EntryWriter refusal = new EntryWriter().begin(0);
    GcHorizonRecord.write(Math.max(horizon, store.gcHorizon()), refusal);
    replicate(refusal);
    replicate(removals);
    return next;
  }

  private void replicate(EntryWriter effects) {
    if (effects.count() > 0) {
      commit(internalWrites.purge(effects.finish(0, 0)));
    }
  }

  /// Returns the generation that a store has applied; 0 if none.
  public static long generation(ShardStore store) {
    byte[] stored = store.meta(GENERATION);
    return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
  }

  /// Proposes a generation if this replica leads, without waiting. Repeating it gives sealed logs
  /// the entry that starts their next segment.
  public void announce(long generation) {
    if (role.isLeading()) {
      long newest = Math.max(generation, generation(data.store()));
      var _ =
          internalWrites.putMeta(
              GENERATION, ByteBuffer.allocate(Long.BYTES).putLong(newest).array());
    }
  }

  private void commit(CompletableFuture<Boolean> entry) {
    if (!entry.completeOnTimeout(false, COMMIT_SECONDS_MAX, TimeUnit.SECONDS).join()) {
      throw new HalcyonException(role.notLeader());
    }
  }
}
