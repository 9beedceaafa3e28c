package io.halcyon.node.replica;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.txn.movement.Session;
import io.halcyon.txn.movement.Tenure;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A shard's side of token moves and splits: changes which tokens it owns, and which session may
/// import records. {@link Tenure} defines the rules; this class applies them to the replica.
///
/// Thread-safe. Calls block, except those from the shard's executor.
public final class Tenancy {
  private static final byte[] SESSION = "session".getBytes(StandardCharsets.UTF_8);
  private static final byte[] HISTORY = "history".getBytes(StandardCharsets.UTF_8);
  private static final int SESSION_BYTES = Long.BYTES + Integer.BYTES + 1;
  private static final int TIMEOUT_SECONDS = 10;

  /// The state that the source passes to the target after releasing tokens.
  ///
  /// @param bound at or above every timestamp that the source has served (C1)
  /// @param forgottenBefore the deduplication horizon: outcomes of older requests may have been
  ///   dropped
  /// @param historyFrom the GC horizon: older versions may be missing
  /// @param locks a page with the locks of the tokens' keys; empty if there are none
  public record Terms(long bound, long forgottenBefore, long historyFrom, ByteString locks) {}

  private final Replica replica;
  private final Serving serving;
  private final Purge purge;
  private volatile Tenure admitted = Tenure.FIRST;

  Tenancy(Replica replica, Serving serving) {
    this.replica = replica;
    this.serving = serving;
    this.purge = new Purge(replica);
  }

  public Purge purge() {
    return purge;
  }

  private Tenure tenure() {
    Tenure now = admitted;
    return new Tenure(replica.ownedEpoch(), now.latest(), now.open());
  }

  /// Handles an applied metadata record.
  void applied(byte[] name, byte[] value, ShardStore store) {
    purge.applied(name, value);
    ReplicaErasure.applied(name, store);
    if (Arrays.equals(name, SESSION)) {
      ByteBuffer record = ByteBuffer.wrap(value);
      Session latest = new Session(record.getLong(), record.getInt());
      admitted = new Tenure(0, latest, record.get() != 0);
    } else if (Arrays.equals(name, HISTORY)) {
      store.raiseHorizon(ByteBuffer.wrap(value).getLong());
    }
  }

  /// Adds an effect that raises the GC horizon of every replica.
  static void refuseReadsBelow(long timestamp, EntryWriter entry) {
    entry.meta(HISTORY, ByteBuffer.allocate(Long.BYTES).putLong(timestamp).array());
  }

  void restored(ShardStore store) {
    purge.restored(store);
    byte[] session = store.meta(SESSION);
    if (session != null) {
      applied(SESSION, session, store);
    }
    byte[] history = store.meta(HISTORY);
    if (history != null) {
      applied(HISTORY, history, store);
    }
    ReplicaErasure.restored(store);
  }

  /// Returns why records must not be written or removed, or null. Called by the shard's executor.
  @Nullable Failure refusal(Command.Records records) {
    if (records.purge()) {
      return purge.covers(records.tokens()) ? null : overtaken();
    }
    Session session = records.session();
    boolean allowed =
        session == null
            ? tenure().mayClean(replica.ownership().ownsAny(records.tokens()))
            : tenure().mayWrite(session);
    return allowed ? null : overtaken();
  }

  private static Failure overtaken() {
    return new Failure.Invalid("the movement of these tokens has been taken over by another");
  }

  /// Allows one session, and no other, to write records of tokens that the shard does not own.
  ///
  /// @return whether the shard already owns any of the tokens; nothing is admitted then
  public boolean admit(Session session, TokenSet tokens) {
    boolean[] owned = new boolean[1];
    await(
        replica
            .own()
            .rule((_, entry) -> {
              owned[0] = replica.ownership().ownsAny(tokens);
              if (owned[0]) {
                return null;
              }
              // The mover clears these tokens itself, and the purge must not remove its copies.
              purge.exclude(tokens, entry);
              return admitting(session, entry);
            }));
    return owned[0];
  }

  /// Writes the admission of a session for tokens that the shard does not own, or returns why it is
  /// rejected.
  @Nullable Failure admitting(Session session, EntryWriter entry) {
    if (!tenure().mayAdmit(session, false)) {
      return overtaken();
    }
    write(tenure().admitted(session), entry);
    return null;
  }

  private static void write(Tenure tenure, EntryWriter entry) {
    entry.meta(
        SESSION,
        ByteBuffer.allocate(SESSION_BYTES)
            .putLong(tenure.latest().move())
            .putInt(tenure.latest().attempt())
            .put((byte) (tenure.open() ? 1 : 0))
            .array());
  }

  /// Writes the shard's ownership of its part of a ring, or returns why it is rejected. Does
  /// nothing if the shard already has that epoch.
  @Nullable Failure owning(RingRecord ring, EntryWriter entry) {
    if (ring.getEpoch() == tenure().epoch()) {
      return null;
    }
    if (!tenure().mayOwn(ring.getEpoch())) {
      return overtaken();
    }
    if (tenure().open()) {
      write(tenure().owning(ring.getEpoch()), entry);
    }
    entry.meta(
        Ownership.META, Rings.ownedPart(ring, Set.of(replica.shard().value())).toByteArray());
    return null;
  }

  /// Makes the shard own its part of a ring, which may lack tokens that it has served so far.
  public Terms own(RingRecord ring) {
    Ownership next = Ownership.parse(replica.shard(), ring.toByteArray(), replica.heat());
    var locks = new AtomicReference<>(ByteString.EMPTY);
    await(
        replica
            .own()
            .rule((_, entry) -> {
              locks.set(replica.proposer().handovers().departing(next));
              return owning(ring, entry);
            }));
    ShardStore store = replica.store();
    return new Terms(store.bound(), store.forgottenBeforeMillis(), store.gcHorizon(), locks.get());
  }

  /// Makes the shard own the tokens whose records it imported in a session.
  ///
  /// The clock is merged first. This leader then writes above everything that the source has
  /// served. The entry's bound is above that too, and every later leader writes above the bound.
  public void install(RingRecord ring, Session session, Terms terms) {
    if (!serving.clock().merge(terms.bound())) {
      throw new HalcyonException(
          new Failure.ClockSkew("this node's clock is too far behind that of the tokens' shard"));
    }
    await(
        replica
            .own()
            .rule((_, entry) -> {
              if (ring.getEpoch() == tenure().epoch()) {
                return null;
              }
              if (!tenure().mayWrite(session)) {
                return overtaken();
              }
              entry.forgetBefore(terms.forgottenBefore());
              refuseReadsBelow(terms.historyFrom(), entry);
              Handovers.arriving(terms.locks(), entry);
              // Last: the tokens are served from then on.
              return owning(ring, entry);
            }));
  }

  /// Splits off `child`, which owns its part of the ring, unless that has been done. The child
  /// inherits everything through the store: ownership record, bound and saved locks.
  public void split(RingRecord ring, ShardId child) {
    if (replica.ownedEpoch() == 0) {
      throw new HalcyonException(
          new Failure.Unavailable("shard " + replica.shard() + " owns no tokens yet"));
    }
    if (tenure().mayOwn(ring.getEpoch())) {
      await(
          replica
              .own()
              .ruleWithSavedLocks((_, entry) -> {
                if (tenure().mayOwn(ring.getEpoch())) {
                  write(tenure().owning(ring.getEpoch()), entry);
                  purge.split(Rings.parse(ring), child, entry);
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
      throw new HalcyonException(replica.notLeader());
    }
  }
}
