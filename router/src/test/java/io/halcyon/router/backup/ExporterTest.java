package io.halcyon.router.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import io.halcyon.router.access.Caller;
import io.halcyon.router.fake.Harness;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ExporterTest {
  private final Harness harness = new Harness(3, 2);
  private final Exporter exporter = new Exporter(harness.dispatcher, harness.protectedTimestamps);

  @AfterEach
  void close() {
    harness.close();
  }

  private ExportRequest page(long epoch) {
    return ExportRequest.newBuilder()
        .setShard(1)
        .setEpoch(epoch)
        .setStart(ByteString.copyFrom(new byte[] {StoredKey.KV}))
        .setEnd(ByteString.copyFrom(new byte[] {StoredKey.KV + 1}))
        .setAtTimestamp(harness.cluster.now())
        .build();
  }

  @Test
  void aShardThatHasYetToTakeOverItsTokensIsWaitedFor() throws Exception {
    long epoch = harness.cluster.epoch();
    harness.cluster.knows(1, 0);
    int before = harness.cluster.asked(harness.cluster.leader(1));
    CompletableFuture<ExportResponse> page =
        CompletableFuture.supplyAsync(() -> exporter.page(page(epoch), Caller.ANONYMOUS));
    Eventually.holds(
        "two requests to the leader",
        () -> harness.cluster.asked(harness.cluster.leader(1)) >= before + 2);
    harness.cluster.knows(1, epoch);
    assertThat(page.get(30, TimeUnit.SECONDS).getRingMoved()).isFalse();
  }

  @Test
  void anIncrementalBackupProtectsVersionsSinceItsBase() {
    long base = HlcTimestamp.packMillis(SystemClock.INSTANCE.millis() - 300_000);
    var _ =
        exporter.page(
            page(harness.cluster.epoch()).toBuilder().setSinceTimestamp(base).build(),
            Caller.ANONYMOUS);
    assertThat(harness.protectedTimestamps.oldestSeconds()).isGreaterThanOrEqualTo(300);
  }

  @Test
  void anExportAtAStaleRingEpochReportsTheRingChange() {
    long epoch = harness.cluster.epoch();
    harness.cluster.addShard(3);
    assertThat(exporter.page(page(epoch), Caller.ANONYMOUS).getRingMoved()).isTrue();
  }
}
