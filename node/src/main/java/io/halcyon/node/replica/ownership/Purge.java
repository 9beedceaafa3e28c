package io.halcyon.node.replica.ownership;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.purge.DiscardedTokens;
import io.halcyon.raftstorage.engine.rocks.StoreProperties;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Tracks the tokens whose records a split has left in this shard's store, although another shard
/// owns them.
///
/// The set is replicated, and is narrower than "all that the shard does not own": a token move
/// needs unowned records at its source and at its target. The split entry writes one record for
/// parent and child, `(shard (4) | tokens)*`.
///
/// Once the split is finished, the leader {@linkplain #discard discards} the tokens, and each
/// replica drops their records from its own files. An old log may instead have entries that delete
/// the records, after which the replica compacts its store.
///
/// Thread-safe.
public final class Purge {
  private static final byte[] META = "purge".getBytes(StandardCharsets.UTF_8);

  private final ReplicaData data;
  private final OwnershipChanges ownershipChanges;
  private final AtomicInteger compactionsDue = new AtomicInteger();
  private volatile TokenSet tokens = TokenSet.EMPTY;

  /// Of the current store; null until it is open.
  private volatile @Nullable DiscardedTokens discardedTokens;

  public Purge(ReplicaData data, OwnershipChanges ownershipChanges) {
    this.data = data;
    this.ownershipChanges = ownershipChanges;
  }

  /// Returns the tokens that the leader has yet to discard.
  public TokenSet tokens() {
    return tokens;
  }

  /// Returns the tokens that are discarded. They must be cleared before they can return (R5).
  public TokenSet discarded() {
    DiscardedTokens stored = discardedTokens;
    return stored == null ? TokenSet.EMPTY : stored.all();
  }

  /// Returns whether this replica has yet to drop records of discarded tokens.
  public boolean hasDiscardedRecords() {
    DiscardedTokens stored = discardedTokens;
    return stored != null && !stored.unpurged().isEmpty();
  }

  /// Returns whether the store can still return records of another shard.
  public boolean hasForeignRecords() {
    return !tokens.isEmpty() || hasDiscardedRecords();
  }

  /// Returns whether the store's files still hold records of another shard.
  public boolean isUnfinished() {
    return hasForeignRecords() || compactionsDue.get() > 0;
  }

  /// Discards the tokens that remain, unless the shard's ownership has changed since `epoch`.
  public CompletableFuture<Boolean> discard(long epoch) {
    return ownershipChanges.submit(entry -> {
      TokenSet foreign = tokens;
      if (data.ownedEpoch() == epoch && !foreign.isEmpty()) {
        exclude(foreign, entry);
        DiscardedTokens.write(discarded().union(foreign), entry);
      }
      return null;
    });
  }

  /// Returns whether all records are deleted, and {@link #compact} has yet to free their space.
  public boolean isCompactionDue() {
    return !hasForeignRecords() && compactionsDue.get() > 0;
  }

  /// Frees the space of the purged records. Blocks for a long time; one thread at a time.
  public void compact() {
    int due = compactionsDue.get();
    data.store().splits().compact();
    var _ = compactionsDue.updateAndGet(now -> Math.max(0, now - due));
  }

  /// Estimates the fraction of the store's spread data that the shard owns, if tokens have equal
  /// shares of it. Purged files, and those written since the tokens were discarded, count in full.
  public double ownedFraction() {
    if (!hasForeignRecords()) {
      return 1;
    }
    double owned = data.ownership().tokens().fraction();
    double ofPurgedFiles = owned + tokens.fraction();
    DiscardedTokens stored = Objects.requireNonNull(discardedTokens);
    double ofOtherFiles = ofPurgedFiles + stored.unpurged().fraction();
    long storeBytes = data.store().measurements().property(StoreProperties.SST_BYTES);
    double unpurged = Math.min(1, (double) stored.unpurgedBytes() / Math.max(1, storeBytes));
    return owned == 0 ? 0 : owned * (unpurged / ofOtherFiles + (1 - unpurged) / ofPurgedFiles);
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
    } else if (DiscardedTokens.isNamed(name)) {
      compactionsDue.set(0);
    }
  }

  /// Reloads the set from a store that was opened or replaced.
  void onStoreRestored(ShardStore store) {
    discardedTokens = store.splits().discarded();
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
