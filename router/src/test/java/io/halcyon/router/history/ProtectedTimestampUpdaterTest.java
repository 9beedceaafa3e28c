package io.halcyon.router.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.proto.internal.v1.OldReaders;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.HistoryHold;
import io.halcyon.proto.v1.HoldHistoryRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a router tells the cluster of its old reads, and when.
class ProtectedTimestampUpdaterTest {
  private static final long ID = 7;

  private final FakeClock clock = new FakeClock();
  private final ProtectedTimestamps protectedTimestamps =
      new ProtectedTimestamps(clock, Duration.ofSeconds(30));
  private final ProtectedTimestampUpdater updater =
      new ProtectedTimestampUpdater(
          protectedTimestamps,
          HoldHistoryRequest.newBuilder().setId(ID).build(),
          this::state,
          this::told,
          clock);
  private final List<BackupRecord> recorded = new ArrayList<>();
  private long held;
  private long heldRequest;
  private int changes;
  private boolean cutOff;

  private ClusterState state() {
    ClusterState.Builder state = ClusterState.newBuilder();
    state.addHoldsBuilder().setId(ID + 1).setTimestamp(1);
    state.getHistoryBuilder().addAllBackups(recorded);
    if (held != 0) {
      state.addHolds(
          HistoryHold.newBuilder().setId(ID).setTimestamp(held).setRequestMillis(heldRequest));
    }
    return state.build();
  }

  private void told(HoldHistoryRequest request) {
    if (cutOff) {
      throw new HalcyonException(new Failure.Unavailable("cut off"));
    }
    held = request.getTimestamp();
    heldRequest = request.getRequestMillis();
    changes++;
  }

  private long ago(int seconds) {
    return HlcTimestamp.packMillis(clock.millis() - seconds * 1_000L);
  }

  private void pass(int seconds, Runnable eachSecond) {
    for (int i = 0; i < seconds; i++) {
      clock.advance(Duration.ofSeconds(1));
      eachSecond.run();
      updater.reconcile();
    }
  }

  @Test
  void shortReadsChangeNothing() {
    pass(600, () -> protectedTimestamps.protectSnapshot(ago(29), () -> "a reader"));
    pass(600, () -> protectedTimestamps.protectPagedRead(ago(29), () -> "a reader"));
    pass(600, () -> protectedTimestamps.protectSnapshot(0, () -> "a reader"));
    assertThat(changes).isZero();
  }

  @Test
  void aTransactionIsHeldRenewedAndLetGo() {
    long snapshot = ago(0);
    pass(31, () -> protectedTimestamps.protectSnapshot(snapshot, () -> "a reader"));
    assertThat(held).isEqualTo(snapshot);
    pass(3_600, () -> protectedTimestamps.protectSnapshot(snapshot, () -> "a reader"));
    assertThat(held).isEqualTo(snapshot);
    assertThat(changes).isEqualTo(31);
    assertThat(protectedTimestamps.oldestSeconds()).isEqualTo(3_631);
    pass(180, () -> {});
    assertThat(held).isZero();
  }

  @Test
  void aLongTransactionsRequestIsHeldUntilARetryWindowAfterItsEnd() {
    long created = clock.millis();
    pass(
        3_600,
        () -> protectedTimestamps.protectRequest(created, Duration.ofMinutes(10), "a transaction"));
    assertThat(changes).isEqualTo(30);

    pass(600, () -> {});
    assertThat(heldRequest).isEqualTo(created);
    assertThat(held).isPositive();
    pass(150, () -> {});
    assertThat(heldRequest).isZero();
    assertThat(held).isZero();
  }

  @Test
  void aClientHasTenMinutesForItsNextPage() {
    long at = ago(100);
    protectedTimestamps.protectPagedRead(at, () -> "a reader");
    pass(600, () -> {});
    assertThat(held).isEqualTo(at);
    pass(150, () -> {});
    assertThat(held).isZero();
  }

  private void readPage(String place, long since, long at, boolean segment) {
    protectedTimestamps.protectBackup(
        ExportRequest.newBuilder()
            .setPlace(place)
            .setSinceTimestamp(since)
            .setAtTimestamp(at)
            .setAllVersions(segment)
            .build(),
        () -> "a backup to " + place);
    updater.reconcile();
  }

  private void record(String place, long at) {
    recorded.add(BackupRecord.newBuilder().setPlace(place).setTimestamp(at).build());
    updater.reconcile();
  }

  @Test
  void aFinishedBackupReleasesItsHistoryAtOnce() {
    readPage("/b/tuesday", ago(900), ago(0), false);
    readPage("/rotated/20270104T000000Z", ago(800), ago(0), false);
    protectedTimestamps.protectPagedRead(ago(100), () -> "a scan");
    record("/b/tue", ago(0));
    record("/b/tuesday", ago(1));
    assertThat(held).isEqualTo(ago(900));
    assertThat(protectedTimestamps.readers(1).getReadersList())
        .extracting(OldReaders.Reader::getName)
        .contains("a backup to /b/tuesday");

    record("/b/tuesday", ago(0));
    assertThat(held).isEqualTo(ago(800));

    cutOff = true;
    record("/rotated", ago(0));
    cutOff = false;
    updater.reconcile();
    assertThat(held).isEqualTo(ago(100));
  }

  @Test
  void aContinuousBackupReleasesItsSegmentsButNotItsRunningFullBackup() {
    long full = ago(200);
    readPage("/c/log", ago(900), ago(600), true);
    readPage("/c/log", ago(600), ago(60), true);
    readPage("/c/full/1", 0, full, false);

    record("/c", ago(60));

    pass(600, () -> {});
    assertThat(held).isEqualTo(full);
    pass(150, () -> {});
    assertThat(held).isZero();
  }

  @Test
  void aReaderThatStaysBehindIsNeverPassed() {
    pass(1, () -> protectedTimestamps.protectPagedRead(ago(5_000), () -> "a reader"));
    pass(
        3_600,
        () -> {
          assertThat(held).isBetween(ago(6_000), ago(5_000));
          protectedTimestamps.protectPagedRead(ago(5_000), () -> "a reader");
        });
    assertThat(changes).isEqualTo(31);
  }

  @Test
  void anOlderReadIsHeldAtOnce() {
    pass(1, () -> protectedTimestamps.protectPagedRead(ago(100), () -> "a reader"));
    pass(1, () -> protectedTimestamps.protectSnapshot(ago(500), () -> "a reader"));
    assertThat(held).isEqualTo(ago(500));
  }

  @Test
  void aHoldThatFailedOrWasLostIsSetAgain() {
    long at = ago(100);
    protectedTimestamps.protectPagedRead(at, () -> "a reader");
    cutOff = true;
    pass(5, () -> {});
    cutOff = false;
    pass(1, () -> {});
    assertThat(held).isEqualTo(at);
    held = 0;
    pass(1, () -> {});
    assertThat(held).isEqualTo(at);
  }

  @Test
  void theOldestReadersAreNamedForAsLongAsTheyCount() {
    for (int i = 0; i < 20; i++) {
      String name = "transaction " + i;
      protectedTimestamps.protectSnapshot(ago(100 + i), () -> name);
    }
    protectedTimestamps.protectPagedRead(ago(500), () -> "a backup");
    protectedTimestamps.protectSnapshot(ago(1), () -> "a young transaction");

    assertThat(protectedTimestamps.readers(1).getReadersList())
        .extracting(OldReaders.Reader::getName)
        .hasSize(9)
        .contains("a backup", "transaction 19", "transaction 12");

    pass(61, () -> {});
    assertThat(protectedTimestamps.readers(1).getReadersList())
        .extracting(OldReaders.Reader::getName)
        .containsExactly("a backup");
  }
}
