package io.halcyon.backup.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.backup.KeyRange;
import io.halcyon.backup.create.BackupRun;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.parts.LocalExecution;
import io.halcyon.backup.rpc.BackupRegistry;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.backup.store.Stores;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import io.halcyon.proto.v1.RecordBackupRequest;
import io.halcyon.proto.v1.RingRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupsTest implements Exports, BackupRegistry {
  private final List<Long> protections = new ArrayList<>();
  private String cluster = "first";
  private boolean restored;

  @Override
  public BeginExportResponse begin(BeginExportRequest request) {
    long now = HlcTimestamp.packMillis(SystemClock.INSTANCE.millis());
    return BeginExportResponse.newBuilder()
        .setAtTimestamp(request.getAtTimestamp() == 0 ? now : request.getAtTimestamp())
        .setClusterId(cluster)
        .setEpoch(1)
        .setRing(RingRecord.newBuilder().addTokens(0).addShards(1))
        .build();
  }

  /// The cluster is empty, and keeps no history.
  @Override
  public ExportResponse export(ExportRequest request) {
    if (request.getSinceTimestamp() != 0) {
      throw new HalcyonException(new Failure.OutOfRange("collected"));
    }
    return ExportResponse.getDefaultInstance();
  }

  @Override
  public void protect(String schedule, long timestamp) {
    protections.add(timestamp);
  }

  @Override
  public void record(RecordBackupRequest backup) {
    assertThat(backup.getTimestamp()).isEqualTo(protections.getLast());
  }

  @Override
  public boolean wasRestored() {
    return restored;
  }

  private Backups backups(BackupDirectory root) {
    return new Backups(new LocalExecution<Exports>(this, root, (_, _) -> {}), this);
  }

  private static void awaitAnotherFolderName() throws Exception {
    long second = SystemClock.INSTANCE.millis() / 1_000;
    Eventually.holds("another folder name", () -> SystemClock.INSTANCE.millis() / 1_000 > second);
  }

  private BackupSummary rotate(BackupDirectory root) throws Exception {
    Duration day = Duration.ofDays(1);
    return backups(root)
        .rotate(
            new Backups.Rotation(root, KeyRange.ALL, "", day, Duration.ofMillis(1), Duration.ZERO));
  }

  @Test
  void aRotationWhoseHistoryIsLostTakesAFullBackupInTheSameFolder(@TempDir Path place)
      throws Exception {
    var root = new BackupDirectory(new Stores().at(place.toString()), null);
    String first = rotate(root).place();
    awaitAnotherFolderName();

    BackupSummary next = rotate(root);

    assertThat(next.base()).isNull();
    assertThat(next.warnings()).singleElement().asString().startsWith("taking a full backup");
    assertThat(next.deleted()).as("no longer read as a base").containsExactly(first);
    assertThat(StrictFiles.list(place)).containsExactly(Path.of(next.place()));
  }

  @Test
  void anotherClusterMustBeRestoredFirstAndThenDeletesNothing(@TempDir Path place)
      throws Exception {
    var root = new BackupDirectory(new Stores().at(place.toString()), null);
    String lost = rotate(root).place();
    cluster = "second";
    assertThatThrownBy(() -> rotate(root)).hasMessageContaining("restore it first");

    restored = true;
    awaitAnotherFolderName();
    BackupSummary next = rotate(root);

    assertThat(next.deleted()).isEmpty();
    assertThat(next.warnings()).singleElement().asString().contains(lost, "cluster first");
  }

  @Test
  void aFullBackupOfAContinuousOneIsNoBase(@TempDir Path place) throws Exception {
    var root = new BackupDirectory(new Stores().at(place.toString()), null);
    root.store().write("log/CONTINUOUS", new byte[1]);
    BackupDirectory full = root.at("log/full/" + "0".repeat(16));
    var request = new BackupRun.Request(root.at("next"), 0, full, KeyRange.ALL, "");

    assertThatThrownBy(() -> backups(root).create(request, ""))
        .hasMessageContaining("belongs to a continuous backup");
  }
}
