package io.halcyon.node.replica.host;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.node.replica.command.GcHorizonRecord;
import io.halcyon.node.replica.maintenance.ReplicaErasure;
import io.halcyon.node.replica.maintenance.ReplicaHashes;
import io.halcyon.node.replica.ownership.LockHandoverDriver;
import io.halcyon.node.replica.ownership.TokenOwnership;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.state.ShardExecutor;
import io.halcyon.node.replica.write.InternalWrites;
import io.halcyon.node.replica.write.ReplicationSpans;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.log.LogListener;
import io.halcyon.txn.bound.LogBound;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles the events of a replica's log: applied entries and leadership changes.
///
/// Called by the log's threads: `applied` and `restored` in log order, the leadership methods one
/// at a time.
final class ReplicaEvents implements LogListener {
  private static final Logger log = LoggerFactory.getLogger(ReplicaEvents.class);

  private static final byte[] FIRST_KEY = {0};

  private final ReplicaRole role;
  private final ReplicaData data;
  private final LogBound bound;
  private final HlcClock clock;
  private final ReplicaMetrics metrics;
  private final ReplicationSpans replicationSpans;
  private final ShardExecutor executor;
  private final InternalWrites internalWrites;
  private final LockHandoverDriver handovers;
  private final TokenOwnership tokenOwnership;
  private final ReplicaHashes hashes;
  private final ReplicaListener listener;
  private final CompletableFuture<Void> started;
  // Set by the log before any entry is applied.
  private volatile @Nullable ShardStore store;
  private volatile long appliedTo;

  /// @param started completes when the replica may propose
  ReplicaEvents(
      ReplicaRole role,
      ReplicaData data,
      LogBound bound,
      HlcClock clock,
      ReplicaMetrics metrics,
      ReplicationSpans replicationSpans,
      ShardExecutor executor,
      InternalWrites internalWrites,
      LockHandoverDriver handovers,
      TokenOwnership tokenOwnership,
      ReplicaHashes hashes,
      ReplicaListener listener,
      CompletableFuture<Void> started) {
    this.role = role;
    this.data = data;
    this.bound = bound;
    this.clock = clock;
    this.metrics = metrics;
    this.replicationSpans = replicationSpans;
    this.executor = executor;
    this.internalWrites = internalWrites;
    this.handovers = handovers;
    this.tokenOwnership = tokenOwnership;
    this.hashes = hashes;
    this.listener = listener;
    this.started = started;
  }

  @Override
  public void applied(long term, long index, EntryReader entry) {
    bound.applied(entry.evaluatedTerm(), entry.bound());
    while (entry.next()) {
      if (entry.kind() == EffectKind.META && Arrays.equals(entry.key(), Ownership.META)) {
        installOwnership(data.parseOwnership(value(entry)));
      } else if (entry.kind() == EffectKind.META) {
        onMetadataApplied(index, entry.key(), value(entry));
      } else if (entry.kind() == EffectKind.SPLIT) {
        listener.storeReached(role.shard(), Objects.requireNonNull(store), data.ownedEpoch());
      } else if (entry.kind() == EffectKind.INTENT_PUT || entry.kind() == EffectKind.BATCH_PUT) {
        data.setMayHoldIntents(true);
      }
    }
    entry.rewind();
    listener.applied(role.shard(), entry);
  }

  private void onMetadataApplied(long index, byte[] name, byte[] value) {
    ShardStore current = Objects.requireNonNull(store);
    handovers.onMetadataApplied(name, value.length);
    tokenOwnership.onMetadataApplied(name, value);
    GcHorizonRecord.onMetadataApplied(name, value, current);
    ReplicaErasure.applied(name, current);
    hashes.applied(index, name, value, current);
  }

  /// Installs a new ownership. New tokens may bring intents.
  private void installOwnership(Ownership owned) {
    if (holdsIntents(Objects.requireNonNull(store))) {
      data.setMayHoldIntents(true);
    }
    data.setOwnership(owned);
  }

  private static boolean holdsIntents(ShardStore store) {
    return !store.batches().isEmpty() || !store.intents(FIRST_KEY, null, false, 1).isEmpty();
  }

  @Override
  public void restored(ShardStore opened) {
    store = opened;
    bound.restored(opened.bound());
    tokenOwnership.onStoreRestored(opened);
    GcHorizonRecord.onStoreRestored(opened);
    ReplicaErasure.restored(opened);
    handovers.onStoreRestored(opened);
    hashes.restored(opened);
    data.setOwnership(data.parseOwnership(opened.meta(Ownership.META)));
    data.setMayHoldIntents(holdsIntents(opened));
    data.markRestored(opened);
    listener.storeReached(role.shard(), opened, data.ownedEpoch());
  }

  @Override
  public boolean inheritsData() {
    return listener.cluster().getShardsList().stream()
        .anyMatch(shard -> shard.getId() == role.shard().value() && shard.getSplitFrom() != 0);
  }

  @Override
  public void leaderReady(long term) {
    bound.elected(term);
    LeaderState state = new LeaderState(term);
    role.setLeaderState(state);
    log.atInfo().addKeyValue("shard", role.shard()).addKeyValue("term", term).log("leader elected");
    // A single-replica group may elect its leader before the replica has received its log.
    var _ = started.thenRun(() -> startTerm(state));
  }

  /// Commits the term's first entry, after which the low-water mark is known.
  private void startTerm(LeaderState state) {
    var _ =
        internalWrites
            .confirmLeadership()
            .thenAccept(committed -> {
              if (committed && role.leader() == state && bound.isReady()) {
                onTermStarted(state);
              } else if (role.leader() == state) {
                role.abandonTerm(state);
              }
            });
  }

  private void onTermStarted(LeaderState state) {
    if (!clock.merge(bound.lowWater(state.term))) {
      log.atError()
          .addKeyValue("shard", role.shard())
          .addKeyValue("term", state.term)
          .log(
              "this node's physical clock is too far behind its predecessor's: giving up the term");
      role.abandonTerm(state);
      return;
    }
    listener.leading(role.shard(), state.term);
    executor.schedule();
  }

  @Override
  public void leadershipLost() {
    boolean led = role.leader() != null;
    role.setLeaderState(null);
    bound.lostLeadership();
    executor.schedule();
    if (led) {
      log.atInfo().addKeyValue("shard", role.shard()).log("leadership lost");
      listener.notLeading(role.shard());
    }
  }

  @Override
  public void leaderChanged(@Nullable NodeId newLeader, long term) {
    role.setLeaderHint(newLeader);
    if (newLeader != null) {
      listener.ledBy(role.shard(), newLeader);
    }
  }

  @Override
  public void synced(long nanos) {
    metrics.synced(nanos);
    replicationSpans.synced(nanos);
  }

  @Override
  public void failed(Failure failure) {
    role.onStoreFailure(failure);
  }

  private byte[] value(EntryReader entry) {
    return Arrays.copyOfRange(
        entry.buffer(), entry.valueOffset(), entry.valueOffset() + entry.valueLength());
  }
}
