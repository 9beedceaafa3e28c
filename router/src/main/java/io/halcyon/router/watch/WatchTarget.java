package io.halcyon.router.watch;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.WatchShardRequest;
import io.halcyon.proto.v1.WatchRangeRequest;
import io.halcyon.proto.v1.WatchRequest;
import io.halcyon.router.kv.UserKeys;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.txn.record.Span;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The keys and start position of a watch.
///
/// @param key a stored key or key prefix; empty for a change feed
/// @param feedPrefixes the stored key prefixes of a change feed, which also receives replaced
///   values, and may receive the changes of one timestamp in several messages
/// @param after the cursor at which the watch starts
/// @param shardKey a stored key whose shard has all keys with the prefix `key`; null if they may be
///   on any shard. If it is set, the changes of one timestamp may also arrive in several messages.
/// @param progressMillis how often progress is reported when nothing changes
/// @param range null for all keys that `key` matches
public record WatchTarget(
    ByteString key,
    boolean prefix,
    List<ByteString> feedPrefixes,
    @Nullable ByteString shardKey,
    Cursor after,
    int progressMillis,
    @Nullable Range range) {
  /// Narrows a watch of a prefix to a range of its stored keys.
  ///
  /// @param previous whether events include the values that they replace
  public record Range(Span keys, boolean previous) {}

  private static final int PROGRESS_MILLIS_DEFAULT = 1_000;
  private static final int PROGRESS_MILLIS_MIN = 10;

  public WatchTarget {
    feedPrefixes = List.copyOf(feedPrefixes);
    progressMillis =
        progressMillis == 0
            ? PROGRESS_MILLIS_DEFAULT
            : Math.max(PROGRESS_MILLIS_MIN, progressMillis);
  }

  /// Returns the watch that a client requests, with its key in stored form.
  ///
  /// @throws HalcyonException if the request is invalid
  public static WatchTarget of(WatchRequest request) {
    if (request.getKey().isEmpty() && !request.getPrefix()) {
      throw new HalcyonException(new Failure.Invalid("a key must not be empty"));
    }
    if (request.getKey().size() > StoredKey.KEY_BYTES_MAX) {
      throw new HalcyonException(
          new Failure.Invalid(
              "key of "
                  + request.getKey().size()
                  + " bytes exceeds the limit of "
                  + StoredKey.KEY_BYTES_MAX));
    }
    if (request.getAfterTimestamp() < 0 || request.getProgressMillis() < 0) {
      throw new HalcyonException(new Failure.Invalid("a number of the watch is out of range"));
    }
    return new WatchTarget(
        ByteString.copyFrom(StoredKey.kv(request.getKey().toByteArray())),
        request.getPrefix(),
        List.of(),
        null,
        Cursor.after(request.getAfterTimestamp()),
        request.getProgressMillis(),
        null);
  }

  /// Returns a client's watch of a range. Its prefix is the common prefix of the bounds.
  ///
  /// @throws HalcyonException if the request is invalid
  public static WatchTarget of(WatchRangeRequest request) {
    Span keys = UserKeys.range(request.getStart(), request.getEnd());
    if (request.getAfterTimestamp() < 0 || request.getProgressMillis() < 0) {
      throw new HalcyonException(new Failure.Invalid("a number of the watch is out of range"));
    }
    byte[] start = keys.start().bytes();
    int length = Math.min(start.length, StoredKey.KEY_BYTES_MAX + 1);
    while (length > 1 && !covers(Arrays.copyOf(start, length), keys)) {
      length--;
    }
    return new WatchTarget(
        ByteString.copyFrom(start, 0, length),
        true,
        List.of(),
        null,
        Cursor.after(request.getAfterTimestamp()),
        request.getProgressMillis(),
        new Range(keys, request.getReturnPrevious()));
  }

  private static boolean covers(byte[] prefix, Span keys) {
    return Arrays.compareUnsigned(end(keys), Objects.requireNonNull(StoredKey.prefixEnd(prefix)))
        <= 0;
  }

  private static byte[] end(Span keys) {
    return Objects.requireNonNull(keys.end()).bytes();
  }

  /// Returns a watch of one stored key.
  public static WatchTarget storedKey(ByteString key, Cursor after) {
    return new WatchTarget(key, false, List.of(), null, after, 0, null);
  }

  /// Returns a feed of the rows whose stored keys begin with one of some prefixes.
  public static WatchTarget feed(List<ByteString> prefixes, Cursor after, int progressMillis) {
    return new WatchTarget(ByteString.EMPTY, false, prefixes, null, after, progressMillis, null);
  }

  /// Returns a watch of a stored key prefix whose keys are all on one shard.
  ///
  /// @param shardKey any stored key of that shard
  public static WatchTarget onOneShard(byte[] prefix, byte[] shardKey, Cursor after) {
    return new WatchTarget(
        ByteString.copyFrom(prefix),
        true,
        List.of(),
        ByteString.copyFrom(shardKey),
        after,
        0,
        null);
  }

  /// Returns the key accesses of a client's watch, for authorization.
  public List<KeyAccess> keyAccesses() {
    if (range != null) {
      return List.of(new KeyAccess(KeyRight.READ, range.keys().start().bytes(), end(range.keys())));
    }
    byte[] stored = key.toByteArray();
    return List.of(
        prefix ? KeyAccess.ofPrefix(KeyRight.READ, stored) : KeyAccess.of(KeyRight.READ, stored));
  }

  boolean isFeed() {
    return !feedPrefixes.isEmpty();
  }

  /// Returns whether the changes of one timestamp may come in several messages.
  boolean inParts() {
    return isFeed() || shardKey != null;
  }

  /// Returns the shards that may have matching keys.
  List<Integer> shards(ShardMap map) {
    ByteString known = shardKey;
    if (known == null && (prefix || isFeed())) {
      return map.shardsOfPrefixes(
          Lists.map(isFeed() ? feedPrefixes : List.of(key), ByteString::toByteArray));
    }
    return List.of(map.locate((known == null ? key : known).toByteArray()));
  }

  /// Returns a request builder for a key that cannot exist, so that no transaction's intents hold
  /// back the resolved timestamp.
  static WatchShardRequest.Builder progressRequest() {
    return WatchShardRequest.newBuilder().setKey(ByteString.copyFrom(new byte[] {StoredKey.KV}));
  }

  /// Returns a request builder with the fields that are the same for all shards.
  WatchShardRequest.Builder request() {
    // Shards send replaced values only for change feed prefixes.
    List<ByteString> withReplaced = range != null && range.previous() ? List.of(key) : feedPrefixes;
    WatchShardRequest.Builder request =
        WatchShardRequest.newBuilder()
            .setKey(key)
            .setPrefix(prefix)
            .addAllFedPrefixes(withReplaced);
    if (range != null) {
      request
          .setRangeStart(ByteString.copyFrom(range.keys().start().bytes()))
          .setRangeEnd(ByteString.copyFrom(end(range.keys())));
    }
    return request;
  }
}
