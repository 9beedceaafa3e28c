package io.halcyon.router.console;

import com.google.protobuf.ByteString;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.KeyLoad;
import io.halcyon.proto.v1.ReplicaStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/// Writes the most requested keys as `rows`, with the rates of all replicas added up.
final class HotKeysJson {
  private static final int ROWS_MAX = 20;

  private record ShardKey(int shard, ByteString key) {}

  private HotKeysJson() {}

  static String of(GetClusterResponse cluster, Function<byte[], String> keyNames) {
    Map<ShardKey, Double> rates = new HashMap<>();
    for (ReplicaStatus replica : cluster.getReplicasList()) {
      for (KeyLoad load : replica.getLoad().getHotKeysList()) {
        rates.merge(new ShardKey(replica.getShard(), load.getKey()), load.getRate(), Double::sum);
      }
    }
    var hottest =
        rates.entrySet().stream()
            .sorted(Map.Entry.<ShardKey, Double>comparingByValue().reversed())
            .limit(ROWS_MAX)
            .toList();
    return Json.object(json ->
        Json.objects(
            json,
            "rows",
            hottest,
            each -> {
              json.writeStringField("key", keyNames.apply(each.getKey().key().toByteArray()));
              json.writeNumberField("shard", each.getKey().shard());
              json.writeNumberField("rate", each.getValue());
            }));
  }
}
