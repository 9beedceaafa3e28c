package io.halcyon.node.replica.ownership;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.write.InternalWrites;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/// Tracks the tokens whose records a split has left in this shard's store, although another shard
/// owns them.
///
/// The set is replicated, and is narrower than "all that the shard does not own": a token move
/// needs unowned records at its source and at its target. The split entry writes one record for
/// parent and child, `(shard (4) | tokens)*`.
///
/// Thread-safe.
public final class Purge {
  private static final byte[] META = "purge".getBytes(StandardCharsets.UTF_8);

  private final ReplicaData data;
  private final InternalWrites internalWrites;
  private final OwnershipChanges ownershipChanges;
  private final AtomicInteger compactionsDue = new AtomicInteger();
  private volatile TokenSet tokens = TokenSet.EMPTY;

  public Purge(ReplicaData data, InternalWrites internalWrites, OwnershipChanges ownershipChanges) {
    this.data = data;
    this.internalWrites = internalWrites;
    this.ownershipChanges = ownershipChanges;
  }

  /// Returns the tokens that remain to be purged.
  public TokenSet tokens() {
    return tokens;
  }

  /// Returns whether the store's files still hold records of another shard.
  public boolean isUnfinished() {
    return !tokens.isEmpty() || compactionsDue.get() > 0;
  }

  /// Returns whether all records are deleted, and {@link #compact} has yet to free their space.
  public boolean isCompactionDue() {
    return tokens.isEmpty() && compactionsDue.get() > 0;
  }

  /// Frees the space of the purged records. Blocks for a long time; one thread at a time.
  public void compact() {
    int due = compactionsDue.get();
    data.store().splits().compact();
    compactionsDue.addAndGet(-due);
  }

  /// Replicates effects that were planned for `planned`, unless some of these tokens have returned.
  public CompletableFuture<Boolean> remove(TokenSet planned, byte[] effects) {
    return internalWrites.purge(planned, effects);
  }

  /// Records that a pass over the store has purged `planned`, unless the shard's ownership has
  /// changed since `epoch`, at which the pass began.
  public CompletableFuture<Boolean> finish(TokenSet planned, long epoch) {
    return ownershipChanges.submit(entry -> {
      if (data.ownedEpoch() == epoch) {
        exclude(planned, entry);
      }
      return null;
    });
  }

  boolean covers(TokenSet planned) {
    return planned.minus(tokens).isEmpty();
  }

  /// Estimates the fraction of the store that the shard owns. The estimate is too low late in a
  /// purge.
  public double ownedFraction() {
    TokenSet foreign = tokens;
    if (foreign.isEmpty()) {
      return 1;
    }
    double owned = data.ownership().tokens().fraction();
    return owned / (owned + foreign.fraction());
  }

  /// Removes tokens from the set, in the entry of an ownership change.
  void exclude(TokenSet excluded, EntryWriter entry) {
    if (!tokens.isEmpty()) {
      entry.meta(META, encode(data.shard(), tokens.minus(excluded)));
    }
  }

  /// Writes into a split entry the tokens that each half must purge, including the leftovers of
  /// earlier splits.
  void split(Ring ring, ShardId child, EntryWriter entry) {
    byte[] ofParent = encode(data.shard(), tokens.union(ring.tokensOf(child)));
    byte[] ofChild = encode(child, tokens.union(ring.tokensOf(data.shard())));
    entry.meta(
        META,
        ByteBuffer.allocate(ofParent.length + ofChild.length).put(ofParent).put(ofChild).array());
  }

  /// Handles an applied metadata record. Called by the apply thread.
  void onMetadataApplied(byte[] name, byte[] value) {
    if (Arrays.equals(name, META)) {
      compactionsDue.incrementAndGet();
      tokens = decode(value);
    }
  }

  /// Reloads the set from a store that was opened or replaced.
  void onStoreRestored(ShardStore store) {
    byte[] record = store.meta(META);
    tokens = record == null ? TokenSet.EMPTY : decode(record);
  }

  private static byte[] encode(ShardId shard, TokenSet foreign) {
    byte[] ranges = foreign.encode();
    return ByteBuffer.allocate(Integer.BYTES + ranges.length)
        .putInt(shard.value())
        .put(ranges)
        .array();
  }

  private TokenSet decode(byte[] record) {
    for (ByteBuffer bytes = ByteBuffer.wrap(record); bytes.hasRemaining(); ) {
      int shard = bytes.getInt();
      TokenSet foreign = TokenSet.decode(bytes);
      if (shard == data.shard().value()) {
        return foreign;
      }
    }
    throw new InvariantViolation("the purge record does not name shard " + data.shard());
  }
}
