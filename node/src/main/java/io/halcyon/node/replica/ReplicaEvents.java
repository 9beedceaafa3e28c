package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.log.LogListener;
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

  private final Replica replica;
  private final ReplicaContext context;
  private final Replica.Listener listener;
  private final CompletableFuture<Void> started;
  // Set by the log before any entry is applied.
  private volatile @Nullable ShardStore store;
  private volatile long appliedTo;

  /// @param started completes when the replica may propose
  ReplicaEvents(
      Replica replica,
      ReplicaContext context,
      Replica.Listener listener,
      CompletableFuture<Void> started) {
    this.replica = replica;
    this.context = context;
    this.listener = listener;
    this.started = started;
  }

  @Override
  public void applied(long term, long index, EntryReader entry) {
    replica.bound().applied(entry.evaluatedTerm(), entry.bound());
    while (entry.next()) {
      if (entry.kind() == EffectKind.META && Arrays.equals(entry.key(), Ownership.META)) {
        installOwnership(Ownership.parse(replica.shard(), value(entry), replica.hotKeySampler()));
      } else if (entry.kind() == EffectKind.META) {
        replica.proposer().handovers().onMetadataApplied(entry.key(), entry.valueLength());
        replica
            .tokenOwnership()
            .onMetadataApplied(entry.key(), value(entry), Objects.requireNonNull(store));
        replica.hashes().applied(index, entry.key(), value(entry), Objects.requireNonNull(store));
      } else if (entry.kind() == EffectKind.SPLIT) {
        listener.storeReached(replica.shard(), Objects.requireNonNull(store), replica.ownedEpoch());
      } else if (entry.kind() == EffectKind.INTENT_PUT) {
        replica.intents().recordArrival();
      }
    }
    entry.rewind();
    listener.applied(replica.shard(), entry);
  }

  /// Installs a new ownership. New tokens bring versions and intents whose writes this replica has
  /// not tracked.
  private void installOwnership(Ownership owned) {
    LeaderState leader = replica.leader();
    if (leader != null) {
      leader.pending.recordUntrackedWrites(context.clock().now());
    }
    if (holdsIntents(Objects.requireNonNull(store))) {
      replica.intents().recordArrival();
    }
    replica.owns(owned);
  }

  private static boolean holdsIntents(ShardStore store) {
    return !store.intents(FIRST_KEY, null, false, 1).isEmpty();
  }

  @Override
  public void restored(ShardStore opened) {
    store = opened;
    replica.bound().restored(opened.bound());
    replica.tokenOwnership().onStoreRestored(opened);
    replica.proposer().handovers().onStoreRestored(opened);
    replica.hashes().restored(opened);
    byte[] record = opened.meta(Ownership.META);
    replica.owns(
        record == null
            ? Ownership.none(replica.shard(), replica.hotKeySampler())
            : Ownership.parse(replica.shard(), record, replica.hotKeySampler()));
    replica.intents().recordArrival();
    replica.intents().recheck(() -> holdsIntents(opened));
    replica.restored(opened);
    listener.storeReached(replica.shard(), opened, replica.ownedEpoch());
  }

  @Override
  public boolean inheritsData() {
    return replica.cluster().getShardsList().stream()
        .anyMatch(shard -> shard.getId() == replica.shard().value() && shard.getSplitFrom() != 0);
  }

  @Override
  public void leaderReady(long term) {
    replica.bound().elected(term);
    // Writes from before this term may not have been exposed yet. This timestamp bounds them.
    LeaderState state = new LeaderState(term, Objects.requireNonNull(store).maxTimestamp());
    replica.setLeaderState(state);
    log.atInfo()
        .addKeyValue("shard", replica.shard())
        .addKeyValue("term", term)
        .log("leader elected");
    // A single-replica group may elect its leader before the replica has received its log.
    var _ = started.thenRun(() -> startTerm(state));
  }

  /// Commits the term's first entry, after which the low-water mark is known.
  private void startTerm(LeaderState state) {
    var _ =
        replica
            .internalWrites()
            .confirmLeadership()
            .thenAccept(committed -> {
              if (committed && replica.leader() == state && replica.bound().isReady()) {
                onTermStarted(state);
              } else if (replica.leader() == state) {
                replica.abandonTerm(state);
              }
            });
  }

  private void onTermStarted(LeaderState state) {
    if (!context.clock().merge(replica.bound().lowWater(state.term))) {
      log.atError()
          .addKeyValue("shard", replica.shard())
          .addKeyValue("term", state.term)
          .log(
              "this node's physical clock is too far behind its predecessor's: giving up the term");
      replica.abandonTerm(state);
      return;
    }
    listener.leading(replica.shard(), state.term);
    replica.proposer().schedule();
  }

  @Override
  public void leadershipLost() {
    boolean led = replica.leader() != null;
    replica.setLeaderState(null);
    replica.bound().lostLeadership();
    replica.proposer().schedule();
    if (led) {
      log.atInfo().addKeyValue("shard", replica.shard()).log("leadership lost");
      listener.notLeading(replica.shard());
    }
  }

  @Override
  public void leaderChanged(@Nullable NodeId newLeader, long term) {
    replica.setLeaderHint(newLeader);
    if (newLeader != null) {
      listener.ledBy(replica.shard(), newLeader);
    }
  }

  @Override
  public void synced(long nanos) {
    replica.metrics().synced(nanos);
    replica.replicationSpans().synced(nanos);
  }

  @Override
  public void failed(Failure failure) {
    replica.onStoreFailure(failure);
  }

  private byte[] value(EntryReader entry) {
    return Arrays.copyOfRange(
        entry.buffer(), entry.valueOffset(), entry.valueOffset() + entry.valueLength());
  }
}
