package io.halcyon.router.watch;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.wire.OpKind;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.ShardExportRequest;
import io.halcyon.router.dispatch.BlockingShardClient;
import io.halcyon.router.dispatch.Dispatcher;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Unblocks a shard's resolved timestamp. That timestamp stays below the shard's oldest intent, and
/// an intent whose router has died may remain until its key is accessed. A watch that makes no
/// progress therefore reads those keys, as a backup does.
///
/// Thread-safe; never blocks.
final class StalledShards {
  private static final Logger log = LoggerFactory.getLogger(StalledShards.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Younger intents are left to their transactions.
  static final Duration AGE = Duration.ofSeconds(2);

  private final Dispatcher dispatcher;
  private final BlockingShardClient calls;
  private final Set<Integer> asking = ConcurrentHashMap.newKeySet();
  private final Set<Integer> pushing = ConcurrentHashMap.newKeySet();
  private final Map<Integer, Long> answeredNanos = new ConcurrentHashMap<>();

  StalledShards(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.calls = new BlockingShardClient(dispatcher, TIMEOUT);
    dispatcher.view().onChange(map -> answeredNanos.keySet().removeIf(id -> map.route(id) == null));
  }

  /// Asks a shard for its old intents and pushes their transactions, unless that is already in
  /// progress. The caller repeats this while the shard stalls.
  void pushOldIntents(int shard, long epoch) {
    if (asking.add(shard)) {
      Thread.ofVirtual().name("halcyon-stalled-shard").start(() -> askAndPush(shard, epoch));
    }
  }

  /// Returns whether a stalled shard has responded since a time, so that another router would stall
  /// too.
  boolean hasAnsweredSince(int shard, long nanos) {
    Long answered = answeredNanos.get(shard);
    return answered != null && answered - nanos > 0;
  }

  private void askAndPush(int shard, long epoch) {
    long at = HlcTimestamp.packMillis(dispatcher.nowMillis() - AGE.toMillis());
    try {
      List<ByteString> keys;
      try {
        keys = blocking(shard, epoch, at);
        answeredNanos.put(shard, dispatcher.nowNanos());
      } finally {
        asking.remove(shard);
      }
      if (pushing.add(shard)) {
        pushAll(keys, shard, epoch, at);
      }
    } catch (HalcyonException e) {
      log.atDebug()
          .addKeyValue("shard", shard)
          .addKeyValue("failure", e.failure().message())
          .log("old intents are left for the next time");
    }
  }

  private void pushAll(List<ByteString> first, int shard, long epoch, long at) {
    try {
      List<ByteString> keys = first;
      List<ByteString> before = List.of();
      while (!keys.isEmpty() && !keys.equals(before)) {
        calls.pushIntents(keys, at, shard, epoch);
        before = keys;
        keys = blocking(shard, epoch, at);
      }
    } finally {
      pushing.remove(shard);
    }
  }

  /// Returns the keys of the blocking intents, which a minimal export request reports.
  private List<ByteString> blocking(int shard, long epoch, long at) {
    var export =
        ShardExportRequest.newBuilder()
            .setStart(ByteString.copyFrom(new byte[] {StoredKey.KV}))
            .setEnd(ByteString.copyFrom(new byte[] {StoredKey.SQL + 1}))
            .setReadTimestamp(at)
            .setLimitBytes(1);
    Call call = Call.newBuilder().setShardExport(export).build();
    return BlockingShardClient.await(calls.send(OpKind.READ_CALL, call, shard, epoch))
        .getShardExport()
        .getBlockingList();
  }
}
