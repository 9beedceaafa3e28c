package io.halcyon.node.replica.state;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.transaction.StoredShardState;
import org.jspecify.annotations.Nullable;

/// The data that a replica has applied: its store, the keys in it that the shard owns (R1), and
/// whether any of them may have an intent. It is the same on leaders and followers.
///
/// Thread-safe. The apply thread updates it.
public final class ReplicaData {
  private final ShardId shard;
  private final LogHandle logHandle;
  private final LoadSampler loadSampler;

  private volatile Ownership ownership;
  private volatile boolean mayHoldIntents;
  private volatile @Nullable ShardStore restored;

  public ReplicaData(ShardId shard, LogHandle logHandle, LoadSampler loadSampler) {
    this.shard = shard;
    this.logHandle = logHandle;
    this.loadSampler = loadSampler;
    this.ownership = Ownership.none(shard);
  }

  public ShardId shard() {
    return shard;
  }

  /// Returns the sample of the requests for this data.
  public LoadSampler load() {
    return loadSampler;
  }

  /// Returns the current store. A snapshot replaces it.
  public ShardStore store() {
    return logHandle.get().store();
  }

  /// Returns the store as transactions see it.
  public StoredShardState shardState() {
    return new StoredShardState(store(), StoredKey::token, ownership::owns);
  }

  /// Returns the applied closed timestamp. Returns 0 after a snapshot has replaced the store, until
  /// this replica has reloaded its state from it.
  public long closedTimestamp() {
    ShardStore store = store();
    return store == restored ? store.closedTs() : 0;
  }

  /// Records that the ownership and the presence of intents have been loaded from `store`.
  public void markRestored(ShardStore store) {
    restored = store;
  }

  public Ownership ownership() {
    return ownership;
  }

  /// Returns the ring epoch of the shard's ownership record; 0 if it owns nothing yet.
  public long ownedEpoch() {
    return ownership.epoch().value();
  }

  /// Returns whether the shard serves a stored key.
  public boolean owns(byte[] storedKey) {
    return ownership.owns(storedKey);
  }

  /// Returns the ownership that a record would give this shard; none if the record is null.
  public Ownership parseOwnership(byte @Nullable [] record) {
    return record == null ? Ownership.none(shard) : Ownership.parse(shard, record);
  }

  public void setOwnership(Ownership owned) {
    ownership = owned;
  }

  /// Returns false if the store has had no intent since it was opened. A reader without the
  /// participant's index then need not look for one.
  public boolean mayHoldIntents() {
    return mayHoldIntents;
  }

  public void setMayHoldIntents(boolean may) {
    mayHoldIntents = may;
  }
}
