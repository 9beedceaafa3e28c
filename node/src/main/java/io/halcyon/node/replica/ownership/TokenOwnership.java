package io.halcyon.node.replica.ownership;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.GcHorizonRecord;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.purge.DiscardedTokens;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.transaction.StoredBatches;
import io.halcyon.txn.movement.MoveSession;
import io.halcyon.txn.movement.OwnershipFence;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A shard's side of token moves and splits: changes which tokens it owns, and which session may
/// import records. {@link OwnershipFence} defines the rules; this class applies them to the
/// replica.
///
/// Thread-safe. Calls block, except those from the shard's executor.
public final class TokenOwnership {
  private static final byte[] SESSION = "session".getBytes(StandardCharsets.UTF_8);
  private static final int SESSION_BYTES = Long.BYTES + Integer.BYTES + 1;
  private static final int TIMEOUT_SECONDS = 10;

  /// The state that the source passes to the target after releasing tokens.
  ///
  /// @param bound at or above every timestamp that the source has served (C1)
  /// @param forgottenBefore the deduplication horizon: outcomes of older requests may have been
  ///   dropped
  /// @param historyFrom the GC horizon: older versions may be missing
  /// @param locks a page with the locks of the tokens' keys; empty if there are none
  public record HandoverState(
      long bound, long forgottenBefore, long historyFrom, ByteString locks) {}

  private final ReplicaRole role;
  private final ReplicaData data;
  private final HlcClock clock;
  private final OwnershipChanges ownershipChanges;
  private final LockHandoverDriver handovers;
  private final Purge purge;
  private volatile OwnershipFence admitted = OwnershipFence.FIRST;

  public TokenOwnership(
      ReplicaRole role,
      ReplicaData data,
      HlcClock clock,
      OwnershipChanges ownershipChanges,
      LockHandoverDriver handovers,
      Purge purge) {
    this.role = role;
    this.data = data;
    this.clock = clock;
    this.ownershipChanges = ownershipChanges;
    this.handovers = handovers;
    this.purge = purge;
  }

  public Purge purge() {
    return purge;
  }

  /// Measures the store, and at a leader also its colocation groups.
  public StoreSize size(boolean leading) {
    return StoreSize.of(
        data.store(), data.ownership()::ownsColocationGroup, purge.ownedFraction(), leading);
  }

  private OwnershipFence fence() {
    OwnershipFence now = admitted;
    return new OwnershipFence(data.ownedEpoch(), now.latest(), now.open());
  }

  /// Handles an applied metadata record.
  public void onMetadataApplied(byte[] name, byte[] value) {
    purge.onMetadataApplied(name, value);

    if (Arrays.equals(name, SESSION)) {
      ByteBuffer record = ByteBuffer.wrap(value);
      MoveSession latest = new MoveSession(record.getLong(), record.getInt());
      admitted = new OwnershipFence(0, latest, record.get() != 0);
    }
  }

  public void onStoreRestored(ShardStore store) {
    purge.onStoreRestored(store);
    byte[] session = store.meta(SESSION);
    if (session != null) {
      onMetadataApplied(SESSION, session);
    }
  }

  /// Returns why records must not be written or removed, or null. Called by the shard's executor.
  public @Nullable Failure checkRecords(Command.Records records) {
    if (records.purge()) {
      return null;
    }
    MoveSession session = records.session();
    boolean allowed =
        session == null
            ? fence().mayClean(data.ownership().ownsAny(records.tokens()))
            : fence().mayWrite(session);
    return allowed ? null : superseded();
  }

  private static Failure superseded() {
    return new Failure.Invalid("the movement of these tokens has been taken over by another");
  }

  /// Allows one session, and no other, to write records of tokens that the shard does not own.
  ///
  /// @return whether the shard already owns any of the tokens; nothing is admitted then
  public boolean admit(MoveSession session, TokenSet tokens) {
    var owned = new AtomicBoolean();
    await(submitAdmission(session, tokens, owned));
    return owned.get();
  }

  /// Starts {@link #admit} without waiting for the log, and returns whether its entry was
  /// committed.
  ///
  /// @param owned is set to whether the shard already owns any of the tokens
  CompletableFuture<Boolean> submitAdmission(
      MoveSession session, TokenSet tokens, AtomicBoolean owned) {
    Ownership checked = data.ownership();
    boolean inherited =
        !checked.ownsAny(tokens)
            && new StoredBatches(data.store())
                .holdAny(key -> tokens.contains(StoredKey.token(key)));
    return ownershipChanges.submit(entry -> {
      owned.set(data.ownership().ownsAny(tokens));
      if (owned.get()) {
        return null;
      }
      if (inherited || data.ownership() != checked) {
        // A split has left stale copies of these tokens' intents, which must not count again.
        return new Failure.Unavailable(
            "shard " + data.shard() + " is still resolving intent batches from before its split");
      }
      // The mover clears these tokens itself, and the purge must not remove its copies.
      purge.exclude(tokens, entry);
      return writeAdmission(session, entry);
    });
  }

  /// Records that a session has cleared `tokens` on every replica with `PURGE` effects, so that
  /// they are no longer discarded (R5).
  public void readmit(MoveSession session, TokenSet tokens) {
    await(
        ownershipChanges.submit(entry -> {
          if (!fence().mayWrite(session)) {
            return superseded();
          }
          DiscardedTokens.write(purge.discarded().minus(tokens), entry);
          return null;
        }));
  }

  /// Writes the admission of a session for tokens that the shard does not own, or returns why it is
  /// rejected.
  private @Nullable Failure writeAdmission(MoveSession session, EntryWriter entry) {
    if (!fence().mayAdmit(session, false)) {
      return superseded();
    }
    write(fence().withSession(session), entry);
    return null;
  }

  private static void write(OwnershipFence fence, EntryWriter entry) {
    entry.meta(
        SESSION,
        ByteBuffer.allocate(SESSION_BYTES)
            .putLong(fence.latest().move())
            .putInt(fence.latest().attempt())
            .put((byte) (fence.open() ? 1 : 0))
            .array());
  }

  /// Installs the shard's ownership of its part of a ring (rule R1), without blocking.
  ///
  /// @return whether the ownership was allowed and committed
  public CompletableFuture<Boolean> putOwnership(RingRecord ring) {
    return ownershipChanges.submit(entry -> writeOwnership(ring, entry));
  }

  /// Writes the shard's ownership of its part of a ring, or returns why it is rejected. Does
  /// nothing if the shard already has that epoch.
  private @Nullable Failure writeOwnership(RingRecord ring, EntryWriter entry) {
    if (ring.getEpoch() == fence().epoch()) {
      return null;
    }
    if (!fence().mayOwn(ring.getEpoch())) {
      return superseded();
    }
    if (data.parseOwnership(ring.toByteArray()).ownsAny(purge.discarded())) {
      return new Failure.Invalid("shard " + data.shard() + " has discarded some of these tokens");
    }
    if (fence().open()) {
      write(fence().withEpoch(ring.getEpoch()), entry);
    }
    entry.meta(
        Ownership.META, RingCodec.ownedPart(ring, Set.of(data.shard().value())).toByteArray());
    return null;
  }

  /// Makes the shard own its part of a ring, which may lack tokens that it has served so far.
  public HandoverState adoptRing(RingRecord ring) {
    Ownership next = data.parseOwnership(ring.toByteArray());
    var locks = new AtomicReference<>(ByteString.EMPTY);
    await(
        ownershipChanges.submit(entry -> {
          if (!data.store().batches().isEmpty()
              && !data.ownership().tokens().minus(next.tokens()).isEmpty()) {
            // Batches do not move, and their resolution would skip the released keys.
            return new Failure.Unavailable("shard " + data.shard() + " still has intent batches");
          }
          locks.set(handovers.exportLocks(next));
          return writeOwnership(ring, entry);
        }));
    ShardStore store = data.store();
    return new HandoverState(
        store.bound(), store.forgottenBeforeMillis(), store.gcHorizon(), locks.get());
  }

  /// Makes the shard own the tokens whose records it imported in a session.
  ///
  /// The clock is merged first. This leader then writes above everything that the source has
  /// served. The entry's bound is above that too, and every later leader writes above the bound.
  public void install(RingRecord ring, MoveSession session, HandoverState terms) {
    if (!clock.merge(terms.bound())) {
      throw new HalcyonException(
          new Failure.ClockSkew("this node's clock is too far behind that of the tokens' shard"));
    }
    await(
        ownershipChanges.submit(entry -> {
          if (ring.getEpoch() == fence().epoch()) {
            return null;
          }
          if (!fence().mayWrite(session)) {
            return superseded();
          }
          entry.forgetBefore(terms.forgottenBefore());
          GcHorizonRecord.write(terms.historyFrom(), entry);
          LockHandoverDriver.importLocks(terms.locks(), entry);
          // Last: the tokens are served from then on.
          return writeOwnership(ring, entry);
        }));
  }

  /// Splits off `child`, which owns its part of the ring, unless that has been done. The child
  /// inherits everything through the store: ownership record, bound and saved locks.
  public void split(RingRecord ring, ShardId child) {
    if (data.ownedEpoch() == 0) {
      throw new HalcyonException(
          new Failure.Unavailable("shard " + data.shard() + " owns no tokens yet"));
    }
    if (fence().mayOwn(ring.getEpoch())) {
      await(
          handovers.changeOwnershipWithSavedLocks(entry -> {
            if (fence().mayOwn(ring.getEpoch())) {
              write(fence().withEpoch(ring.getEpoch()), entry);
              purge.split(RingCodec.parse(ring), child, entry);
              entry.meta(Ownership.META, ring.toByteArray());
              entry.split(child);
            }
            return null;
          }));
    }
  }

  private void await(CompletableFuture<Boolean> change) {
    boolean done;
    try {
      done = change.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Ambiguous("interrupted while the log was written"));
    } catch (ExecutionException | TimeoutException e) {
      throw new HalcyonException(new Failure.Ambiguous("no answer from the log in time"));
    }
    if (!done) {
      throw new HalcyonException(role.notLeader());
    }
  }
}
