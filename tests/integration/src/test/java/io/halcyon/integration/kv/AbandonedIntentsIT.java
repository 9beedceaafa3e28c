package io.halcyon.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.Scan;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.wire.OpKind;
import io.halcyon.integration.Pages;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.FrameConfig;
import io.halcyon.rpc.FrameConnection;
import io.halcyon.rpc.HlcExchange;
import io.halcyon.rpc.PipelineService;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import io.halcyon.txnwire.TxnCodec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that the intents of a crashed router are resolved even if their keys are never read.
@Tag("release")
class AbandonedIntentsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int KEYS = 2_500;
  private static final Key ANCHOR = key("{anchor}");

  @Test
  void abandonedIntentsAreShownAndSweptAfterARestartWithoutARouter() throws Exception {
    try (var cluster = Halcyon.cluster(1).shards(2).start();
        var loops = EventLoops.start(1)) {
      ShardMap map = cluster.router().view().current();
      String tag =
          IntStream.range(0, 100)
              .mapToObj(i -> "{" + i + "}")
              .filter(each -> map.locate(key(each).bytes()) != map.locate(ANCHOR.bytes()))
              .findFirst()
              .orElseThrow();
      // The test acts as a coordinator that crashes before one decision and after another.
      try (var node =
          FrameConnection.open(
              cluster.node(1).config().rpcListen(),
              PipelineService.SHARDS,
              FrameConfig.DEFAULT,
              loops,
              HlcExchange.NONE)) {
        prepare(node, map, txn(1), tag + "undecided");
        TxnRef committed = txn(2);
        long at = prepare(node, map, committed, tag + "committed");
        var commit = new Request.Commit(committed, at, Long.MAX_VALUE, Value.EMPTY, List.of());
        assertThat(ask(node, map, ANCHOR, commit)).isInstanceOf(Response.Ended.class);
      }
      assertThat(cluster.admin().cluster().getReplicasList())
          .filteredOn(replica -> replica.getIntents() > 0)
          .singleElement()
          .satisfies(replica -> assertThat(replica.getIntents()).isEqualTo(2 * KEYS));

      cluster.stopRouter();
      cluster.node(1).kill();
      cluster.node(1).start();
      // A new leader counts the stored intents page by page.
      Eventually.holds("all intents are counted", () -> metric(cluster, "intents") == 2 * KEYS);
      Eventually.holds(
          "the oldest intent is shown", () -> metric(cluster, "oldest_intent_seconds") > 1);
      Eventually.holds("all intents are swept", () -> metric(cluster, "intents") == 0);

      assertThat(metric(cluster, "oldest_intent_seconds")).isZero();
      cluster.startRouter();
      assertThat(cluster.client().scan(Scan.prefix(tag + "undecided"))).isEmpty();
      assertThat(cluster.client().scan(Scan.prefix(tag + "committed"))).hasSize(KEYS);
    }
  }

  private static Key key(String name) {
    return new Key(StoredKey.kv(name.getBytes(StandardCharsets.UTF_8)));
  }

  private static TxnRef txn(int number) {
    return new TxnRef(
        new TxnId(new RequestId(7, number, SystemClock.INSTANCE.millis()), 9, 0), ANCHOR);
  }

  private static long prepare(FrameConnection node, ShardMap map, TxnRef txn, String prefix)
      throws Exception {
    List<Write> writes =
        IntStream.range(0, KEYS)
            .mapToObj(i -> new Write(key(prefix + i), Value.EMPTY, Write.BLIND))
            .toList();
    return ((Response.Prepared) ask(node, map, key(prefix), new Request.Prepare(txn, writes, 0)))
        .at();
  }

  private static Response ask(FrameConnection node, ShardMap map, Key at, Request request)
      throws Exception {
    byte[] body = TxnCodec.encode(request);
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    node.send(
        OpKind.TXN_CALL,
        map.locate(at.bytes()),
        map.epoch(),
        (int) PATIENCE.toMillis(),
        body,
        0,
        body.length,
        new FrameConnection.ReplyHandler() {
          @Override
          public void reply(byte[] result) {
            answer.complete(result);
          }

          @Override
          public void failed(Failure failure, boolean sent) {
            answer.completeExceptionally(new HalcyonException(failure));
          }
        });
    return TxnCodec.decodeResponse(answer.get());
  }

  /// Returns the sum of a replica gauge over all shards.
  private static double metric(EmbeddedCluster cluster, String name) {
    return Pages.get(cluster.node(1).config().httpListen(), "/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith("halcyon_replica_" + name + "{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }
}
