package io.halcyon.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.halcyon.cli.Run;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.KeyRange;
import io.halcyon.client.RangeWatch;
import io.halcyon.client.Watch;
import io.halcyon.client.WatchSpec;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.TestClusters;
import io.halcyon.proto.internal.v1.FeedPosition;
import io.halcyon.proto.v1.KvGrpc;
import io.halcyon.proto.v1.WatchRequest;
import io.halcyon.proto.v1.WatchResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// No watch, feed or slot of a cluster continues in the cluster that its backup is restored into.
@Timeout(600)
class StreamsAfterRestoreIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final FeedSpec TABLE = FeedSpec.tables("t");

  @Test
  void positionsOfTheSourceAreRefused(@TempDir Path backup) throws Exception {
    try (TestCluster source = TestClusters.ofShards(1).start()) {
      HalcyonClient old = source.client();
      old.sql().update("CREATE TABLE t (n int PRIMARY KEY)");
      old.sql().query("SELECT pg_create_logical_replication_slot('s', 'pgoutput')");
      HlcTimestamp beforeCreation = old.put("k/early", "x");
      halcyon("backup", "create", "--router=" + source.routerAddress(), "--to=" + backup);

      try (TestCluster target = TestClusters.ofShards(1).start()) {
        HalcyonClient client = target.client();
        assertThat(position(client, FeedSpec.keys("k/").after(beforeCreation))).isNotEmpty();

        HlcTimestamp beforeRestore = old.put("k/late", "x");
        // Each test cluster has a clock of its own.
        long lag = Math.max(0, beforeRestore.millis() - target.clock().millis());
        target.clock().advance(Duration.ofMillis(lag + 1));
        halcyon("restore", "--router=" + target.routerAddress(), "--from=" + backup);
        Eventually.holds(
            "the router knows of the restore",
            () ->
                target.router().process().view().current().state().getHistory().getStartTimestamp()
                    > beforeRestore.packed());
        assertTimestampIsRefused(client, beforeCreation);
        assertTimestampIsRefused(client, beforeRestore);
        assertThat(client.sql().query("SELECT 1 FROM pg_replication_slots")).isEmpty();

        // The source runs on, so only the cluster id tells these positions from the target's.
        String position = position(old, TABLE);
        assertOutOfRange(() -> position(client, TABLE.from(position)), "another cluster");
        WatchResponse seen = watch(source.routerAddress(), WatchRequest.newBuilder());
        WatchRequest.Builder resume =
            WatchRequest.newBuilder()
                .setAfterTimestamp(seen.getResolvedTimestamp())
                .setClusterId(seen.getClusterId());
        assertThatThrownBy(() -> watch(target.routerAddress(), resume))
            .hasMessageContainingAll("OUT_OF_RANGE", "another cluster");
        assertThat(watch(source.routerAddress(), resume).getClusterId())
            .isEqualTo(seen.getClusterId());

        String own = position(client, TABLE);
        assertThat(position(client, TABLE.from(own))).isNotEmpty();
        FeedPosition.Builder unnamed =
            FeedPosition.parseFrom(Base64.getUrlDecoder().decode(own)).toBuilder().clearClusterId();
        assertThat(position(client, TABLE.from(text(unnamed)))).isNotEmpty();
        unnamed.getTablesBuilder(0).setId(999_999);
        assertOutOfRange(() -> position(client, TABLE.from(text(unnamed))), "names a table");
      }
    }
  }

  private static void assertTimestampIsRefused(HalcyonClient client, HlcTimestamp after) {
    try (Watch watch = client.watch(WatchSpec.prefix("k/").after(after));
        RangeWatch range = client.watchRange(KeyRange.prefix("k/"), after)) {
      assertOutOfRange(() -> watch.poll(PATIENCE), "watch from now");
      assertOutOfRange(() -> range.poll(PATIENCE), "watch from now");
    }
    assertOutOfRange(() -> position(client, FeedSpec.keys("k/").after(after)), "was restored");
  }

  private static void assertOutOfRange(ThrowingCallable call, String message) {
    assertThatThrownBy(call)
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            HalcyonException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.OutOfRange.class));
  }

  private static String position(HalcyonClient client, FeedSpec spec) {
    try (Feed feed = client.feed(spec)) {
      return feed.poll(PATIENCE).orElseThrow().position();
    }
  }

  private static String text(FeedPosition.Builder position) {
    return Base64.getUrlEncoder().encodeToString(position.build().toByteArray());
  }

  private static WatchResponse watch(String router, WatchRequest.Builder request) {
    ManagedChannel channel = ManagedChannelBuilder.forTarget(router).usePlaintext().build();
    try {
      return KvGrpc.newBlockingStub(channel)
          .watch(request.setKey(ByteString.copyFromUtf8("k")).build())
          .next();
    } finally {
      channel.shutdownNow();
    }
  }

  private static void halcyon(String... words) {
    var out = new ByteArrayOutputStream();
    int code;
    try (Terminal terminal = Terminal.of(new ByteArrayInputStream(new byte[0]), out, out, false)) {
      code = Run.execute(terminal, words);
    }
    assertThat(code).as(out.toString(StandardCharsets.UTF_8)).isZero();
  }
}
