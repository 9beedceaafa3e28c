package io.halcyon.node.replica.state;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.Epoch;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.proto.v1.RingRecord;
import org.jspecify.annotations.Nullable;

/// The tokens that a shard owns according to its own replicated record (rule R1). Immutable.
public final class Ownership {
  /// Name of the replicated record.
  public static final byte[] META = "ownership".getBytes(java.nio.charset.StandardCharsets.UTF_8);

  private final ShardId shard;
  private final @Nullable Ring ring;

  private Ownership(ShardId shard, @Nullable Ring ring) {
    this.shard = shard;
    this.ring = ring;
  }

  /// Returns the ownership of a shard that owns nothing yet, or of the system shard, which owns all
  /// system keys.
  static Ownership none(ShardId shard) {
    return new Ownership(shard, null);
  }

  static Ownership parse(ShardId shard, byte[] record) {
    try {
      return new Ownership(shard, RingCodec.parse(RingRecord.parseFrom(record)));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new InvariantViolation("ownership record of shard " + shard + " is unreadable: " + e);
    }
  }

  public Epoch epoch() {
    return ring == null ? new Epoch(0) : ring.epoch();
  }

  /// Returns why the shard must not serve a request for this stored key, or null.
  public @Nullable Failure check(byte[] buffer, int offset, int length) {
    if (length < 2 || length > StoredKey.KEY_BYTES_MAX + 1) {
      return new Failure.Invalid(
          "a key must have 1 to " + StoredKey.KEY_BYTES_MAX + " bytes, not " + (length - 1));
    }
    byte keyspace = buffer[offset];
    if (shard.equals(ShardId.SYSTEM)) {
      return keyspace == StoredKey.SYSTEM ? null : new Failure.NotOwner(shard, epoch());
    }
    if (keyspace != StoredKey.KV && keyspace != StoredKey.SQL) {
      return new Failure.Invalid("keyspace " + keyspace + " is not served by shard " + shard);
    }
    if (ring == null || ring.ownerIdOf(StoredKey.token(buffer, offset, length)) != shard.value()) {
      return new Failure.NotOwner(shard, epoch());
    }
    return null;
  }

  public @Nullable Failure check(byte[] storedKey) {
    return check(storedKey, 0, storedKey.length);
  }

  public TokenSet tokens() {
    return ring == null ? TokenSet.EMPTY : ring.tokensOf(shard);
  }

  public boolean ownsColocationGroup(int group) {
    return ring != null && ring.ownerIdOf(ColocationGroups.token(group)) == shard.value();
  }

  /// Returns whether the shard owns any of the given tokens.
  public boolean ownsAny(TokenSet tokens) {
    return ring != null && ring.ownsAny(shard, tokens);
  }

  /// Returns why a range must not be read, or null if it may. The shard's ownership must be the one
  /// that the caller assumes, or keys would be missed or returned twice.
  ///
  /// @param known the epoch of the shard's last ownership change, as the caller knows it; 0 if the
  ///   caller reads no other shard
  public @Nullable Failure checkRange(long known) {
    if (shard.equals(ShardId.SYSTEM)) {
      return null;
    }
    long own = epoch().value();
    if (own == 0 || (known != 0 && known < own)) {
      return new Failure.NotOwner(shard, epoch());
    }
    return known <= own
        ? null
        : new Failure.Unavailable(
            "this replica of shard " + shard + " has yet to hear of epoch " + known);
  }

  /// Returns whether a key in the shard's store belongs to the shard, and is not a leftover of a
  /// move or split.
  public boolean owns(byte[] storedKey) {
    return owns(storedKey, storedKey.length);
  }

  /// Returns whether the shard owns the key at the start of a buffer.
  public boolean owns(byte[] buffer, int length) {
    return check(buffer, 0, length) == null;
  }
}
