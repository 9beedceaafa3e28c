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
  private final Set<Integer> inProgress = ConcurrentHashMap.newKeySet();

  StalledShards(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.calls = new BlockingShardClient(dispatcher, TIMEOUT);
  }

  /// Pushes the transactions of a shard's old intents, unless that is already in progress. The
  /// caller repeats this while the shard stalls.
  void pushOldIntents(int shard, long epoch) {
    if (inProgress.add(shard)) {
      Thread.ofVirtual().name("halcyon-stalled-shard").start(() -> decideAll(shard, epoch));
    }
  }

  private void decideAll(int shard, long epoch) {
    long at = HlcTimestamp.packMillis(dispatcher.nowMillis() - AGE.toMillis());
    try {
      List<ByteString> keys = blocking(shard, epoch, at);
      List<ByteString> before = List.of();
      while (!keys.isEmpty() && !keys.equals(before)) {
        calls.pushIntents(keys, at, shard, epoch);
        before = keys;
        keys = blocking(shard, epoch, at);
      }
    } catch (HalcyonException e) {
      log.atDebug()
          .addKeyValue("shard", shard)
          .addKeyValue("failure", e.failure().message())
          .log("old intents are left for the next time");
    } finally {
      inProgress.remove(shard);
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
