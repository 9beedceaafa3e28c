package io.halcyon.node.replica.state;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.txn.participant.IntentHolder;
import java.time.Duration;
import java.util.List;

/// The unresolved intents of a shard, as its leader knows them; zero on other replicas.
///
/// @param oldest how long ago the oldest was prepared
public record IntentStats(long count, Duration oldest) {
  public static IntentStats of(List<IntentHolder> holders, long nowMillis) {
    long count = 0;
    long oldestMillis = 0;
    for (IntentHolder holder : holders) {
      count += holder.intents();
      oldestMillis = Math.max(oldestMillis, nowMillis - HlcTimestamp.millisOf(holder.preparedAt()));
    }
    return new IntentStats(count, Duration.ofMillis(oldestMillis));
  }
}
