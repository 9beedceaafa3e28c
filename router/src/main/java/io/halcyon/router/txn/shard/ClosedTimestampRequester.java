package io.halcyon.router.txn.shard;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.OpKind;
import io.halcyon.router.dispatch.Completion;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.Operation;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests in the background that leaders keep advancing their closed timestamps. Leaders would
/// otherwise not know about the reads that their followers serve. Thread-safe; never blocks.
final class ClosedTimestampRequester {
  private static final Logger log = LoggerFactory.getLogger(ClosedTimestampRequester.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Completion LOGGED =
      new Completion() {
        @Override
        public void ok(byte[] body) {}

        @Override
        public void failed(Failure failure) {
          // Reads fall back to the leader, and a later read repeats the request.
          log.atDebug()
              .addKeyValue("problem", failure.message())
              .log("closed timestamps were not requested");
        }
      };

  private record Sent(int ageMillis, long nanos) {}

  private final Dispatcher dispatcher;
  private final Map<ShardId, Sent> sent = new ConcurrentHashMap<>();

  ClosedTimestampRequester(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
    dispatcher.view().onChange(map -> sent.keySet().removeIf(id -> map.route(id.value()) == null));
  }

  /// Records that a shard is being read at a snapshot of the given age.
  void onFollowerRead(ShardId shard, long epoch, int ageMillis) {
    long now = dispatcher.nowNanos();
    Sent last = sent.get(shard);
    if (last == null || now - last.nanos > INTERVAL_NANOS || ageMillis < last.ageMillis) {
      sent.put(shard, new Sent(ageMillis, now));
      byte[] body = OpBodyCodec.followerRead(ageMillis, new byte[0]);
      dispatcher.sendToShard(
          new Operation(OpKind.FOLLOWER_READ, body, 0, body.length, now + INTERVAL_NANOS, LOGGED),
          shard.value(),
          epoch);
    }
  }
}
