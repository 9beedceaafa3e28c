package io.halcyon.backup.continuous;

import static io.halcyon.backup.continuous.ModelCluster.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.create.BackupRun;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.BackupKey;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.format.SegmentWriter;
import io.halcyon.backup.parts.Execution;
import io.halcyon.backup.parts.LocalExecution;
import io.halcyon.backup.restore.Comparison;
import io.halcyon.backup.restore.RestorePoint;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.backup.store.Store;
import io.halcyon.backup.store.Stores;
import io.halcyon.core.testing.SeededTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ContinuousBackupTest implements ContinuousBackup.Listener {
  private static final Duration DAY = Duration.ofDays(1);

  private final List<Segment> segments = new ArrayList<>();
  private final List<Manifest> fulls = new CopyOnWriteArrayList<>();
  private final List<String> gaps = new ArrayList<>();
  private ContinuousBackup.Settings retention = new ContinuousBackup.Settings(DAY, DAY, DAY);
  private @Nullable BackupKey key;
  @TempDir Path directory;

  @Override
  public void segment(Segment segment, long records) {
    segments.add(segment);
  }

  @Override
  public void fullBackup(Manifest manifest) {
    fulls.add(manifest);
  }

  @Override
  public void gap(String message) {
    gaps.add(message);
  }

  private Archive archive() {
    return new Archive(new BackupDirectory(new Stores().at(directory.toString()), key));
  }

  private Execution<Exports> execution(ModelCluster cluster) {
    return new LocalExecution<>(cluster, archive().place(), (_, _) -> {});
  }

  /// Runs a process for some rounds, with 20 writes before each.
  private void run(ModelCluster cluster, int rounds) throws Exception {
    try (var backup =
        new ContinuousBackup(execution(cluster), cluster, archive(), retention, this)) {
      backup.open();
      for (int round = 0; round < rounds; round++) {
        cluster.write(20);
        backup.round();
        backup.finish();
      }
    }
  }

  private Map<String, String> restored(long at) throws Exception {
    Map<String, String> pairs = new TreeMap<>();
    RestorePoint.of(archive().place(), at)
        .forEach(
            KeyRange.ALL,
            record ->
                pairs.put(new String(record.key(), UTF_8), new String(record.value(), UTF_8)));
    pairs.values().removeIf(String::isEmpty);
    return pairs;
  }

  private void assertRestores(ModelCluster cluster, long from, long to) throws Exception {
    for (long at = from; at <= to; at += SECOND) {
      assertThat(restored(at)).as("at %d", at).isEqualTo(cluster.at(at));
    }
  }

  private Path file(Segment segment) {
    return directory.resolve("log").resolve(segment.file());
  }

  @SeededTest(runs = 3)
  void everyMomentIsRestoredAcrossRingChangesFailuresAndRestarts(RandomGenerator random)
      throws Exception {
    ModelCluster cluster = new ModelCluster(random);
    cluster.ringMoves = true;
    run(cluster, 3);
    try (var backup =
        new ContinuousBackup(execution(cluster), cluster, archive(), retention, this)) {
      backup.open();
      cluster.write(20);
      Files.writeString(
          Path.of(file(new Segment(cluster.protectedAt, cluster.now - 1)) + ".tmp"), "torn");
      cluster.down = true;
      assertThatThrownBy(backup::round).hasMessageContaining("down");
      cluster.down = false;
    }
    run(cluster, 2);

    assertThat(fulls).hasSize(1);
    assertThat(cluster.protectedAt).isEqualTo(cluster.now);
    assertRestores(cluster, fulls.getFirst().timestamp(), cluster.now);
    assertThatThrownBy(() -> restored(cluster.now + 1)).hasMessageContaining("after the end");
  }

  @SeededTest(runs = 1)
  void retentionKeepsExactlyWhatItsMomentsNeed(RandomGenerator random) throws Exception {
    ModelCluster cluster = new ModelCluster(random);
    retention = new ContinuousBackup.Settings(DAY, Duration.ofSeconds(40), Duration.ofSeconds(50));
    run(cluster, 9);

    long oldest = cluster.now - 80 * SECOND;
    assertThat(archive().timeline().windows())
        .containsExactly(new Timeline.Window(oldest, cluster.now));
    assertThat(archive().timeline().segments()).hasSize(4);
    assertThat(cluster.recordedOldest).isEqualTo(oldest);
    assertRestores(cluster, oldest, cluster.now);
    assertThatThrownBy(() -> restored(oldest - 1)).hasMessageContaining("before the start");
  }

  @SeededTest(runs = 1)
  void lostHistoryIsReportedAndStartsANewWindow(RandomGenerator random) throws Exception {
    ModelCluster cluster = new ModelCluster(random);
    run(cluster, 2);
    long end = cluster.now;
    cluster.write(5);
    cluster.horizon = end + 1;
    run(cluster, 2);

    assertThat(gaps).hasSize(1);
    assertThat(archive().timeline().problems()).hasSize(1);
    assertThatThrownBy(() -> restored(end + 1)).hasMessageContaining("in a gap");
    assertRestores(cluster, end - 20 * SECOND, end);
    assertRestores(cluster, end + 25 * SECOND, cluster.now);
  }

  @SeededTest(runs = 1)
  void aMissingSegmentIsAGapUntilAWriterFillsIt(RandomGenerator random) throws Exception {
    ModelCluster cluster = new ModelCluster(random);
    run(cluster, 4);
    Files.delete(file(segments.get(1)));

    assertThatThrownBy(() -> restored(0)).hasMessageContaining("in a gap");
    run(cluster, 1);
    assertRestores(cluster, fulls.getFirst().timestamp(), cluster.now);
  }

  @SeededTest(runs = 4)
  void aChangedTruncatedOrSwappedSegmentIsNamed(RandomGenerator random) throws Exception {
    key =
        random.nextBoolean()
            ? null
            : BackupKey.read(Files.writeString(directory.resolve("key"), "0f".repeat(32)));
    run(new ModelCluster(random), 3);
    Path file = file(segments.getFirst());
    byte[] whole = Files.readAllBytes(file);
    byte[] changed = whole.clone();
    changed[whole.length / 2] ^= -1;
    changed[whole.length / 3] ^= -1;

    for (byte[] bytes :
        List.of(
            changed,
            Arrays.copyOf(whole, random.nextInt(whole.length - 4)),
            Files.readAllBytes(file(segments.getLast())))) {
      Files.write(file, bytes);
      assertThatThrownBy(() -> restored(0))
          .isInstanceOf(BackupException.class)
          .hasMessageContaining(file.toString());
    }
  }

  @SeededTest(runs = 1)
  void aComparisonFindsChangesThatTheLogLacks(RandomGenerator random) throws Exception {
    ModelCluster cluster = new ModelCluster(random);
    run(cluster, 2);
    BackupDirectory other = archive().place().at("other");
    var _ =
        new BackupRun(execution(cluster), new BackupRun.Request(other, 0, null, KeyRange.ALL, ""))
            .run();
    RestorePoint reference = RestorePoint.of(other, 0);
    RestorePoint point = RestorePoint.of(archive().place(), 0);
    assertThat(Comparison.requireEqual(point, reference, _ -> true))
        .isEqualTo(cluster.at(cluster.now).size());

    archive().log().store().remove(segments.getFirst().file());
    try (var empty = new SegmentWriter(archive().log(), segments.getFirst(), cluster.id)) {
      empty.finish();
    }
    assertThatThrownBy(() -> Comparison.requireEqual(point, reference, _ -> true))
        .hasMessageContaining("the backups differ");
  }

  @SeededTest(runs = 1)
  void anotherClusterOrKeyChangesNothing(RandomGenerator random) throws Exception {
    ModelCluster cluster = new ModelCluster(random);
    Path keyFile = Files.writeString(directory.resolve("key"), "0f".repeat(32));
    run(cluster, 2);
    List<String> files = archive().place().store().files();

    cluster.id = "two";
    assertThatThrownBy(() -> run(cluster, 1)).hasMessageContaining("another cluster");
    cluster.id = "one";
    key = BackupKey.read(keyFile);
    assertThatThrownBy(() -> run(cluster, 1)).hasMessageContaining("is not encrypted");
    assertThat(archive().place().store().files()).containsExactlyInAnyOrderElementsOf(files);
  }

  /// A link to itself makes `stat` fail with another error than "no such file".
  @SeededTest(runs = 1)
  void aFullBackupWhoseManifestCannotBeLookedUpIsNotDeleted(RandomGenerator random)
      throws Exception {
    ModelCluster cluster = new ModelCluster(random);
    run(cluster, 2);
    Path manifest =
        Path.of(archive().full(fulls.getFirst().timestamp()).store().show("MANIFEST.json"));
    Path aside = Files.move(manifest, directory.resolve("aside"));
    Files.createSymbolicLink(manifest, manifest.getFileName());

    assertThatThrownBy(() -> run(cluster, 1)).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> archive().deleteUnfinished(Long.MAX_VALUE))
        .isInstanceOf(IOException.class);

    Files.move(aside, manifest, StandardCopyOption.REPLACE_EXISTING);
    assertRestores(cluster, fulls.getFirst().timestamp(), cluster.now);
  }

  private void truncateAFileOf(Manifest full) throws IOException {
    String file = "data/" + full.files().getFirst().name();
    archive().full(full.timestamp()).store().write(file, new byte[1]);
  }

  @SeededTest(runs = 1)
  void aDamagedFullBackupIsNeitherOfferedNorUsedNorTrustedByTheExpiry(RandomGenerator random)
      throws Exception {
    ModelCluster cluster = new ModelCluster(random);
    retention = new ContinuousBackup.Settings(DAY, Duration.ofSeconds(40), DAY);
    run(cluster, 4);
    truncateAFileOf(fulls.getLast());

    archive().expire(cluster.now, cluster.now);
    assertThat(fulls).hasSize(2);
    assertRestores(cluster, fulls.getFirst().timestamp(), cluster.now);

    truncateAFileOf(fulls.getFirst());
    Timeline checked = archive().timeline().withoutDamage();
    assertThat(checked.windows()).isEmpty();
    assertThatThrownBy(checked::requireFull).hasMessageContaining("it has 1 bytes instead of");
  }

  @SeededTest(runs = 1)
  void anEmptySegmentEndsTheWindow(RandomGenerator random) throws Exception {
    run(new ModelCluster(random), 4);
    Files.write(file(segments.get(1)), new byte[0]);

    Timeline checked = archive().timeline().withoutDamage();

    assertThat(checked.windows())
        .containsExactly(
            new Timeline.Window(fulls.getFirst().timestamp(), segments.get(1).since()));
    assertThat(checked.problems()).first().asString().endsWith("is damaged: it is empty");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noFileOfTheLeaseIsRewrittenWithoutBound(boolean deadContender) throws Exception {
    Map<String, Integer> versions = new TreeMap<>();
    try (var lease = new WriterLease(archive(), DAY)) {
      lease.acquire();
      if (deadContender) {
        archive().writers().write("0".repeat(16), new byte[1]);
      }
      for (int renewal = 0; renewal < 3 * WriterLease.RENEWALS_PER_FILE + 5; renewal++) {
        lease.renew();
        lease.requireHeld();
        archive().writers().files().forEach(file -> versions.merge(file, 1, Integer::sum));
      }
      assertThat(archive().writers().files()).hasSize(1);
    }

    assertThat(versions.values()).allMatch(count -> count <= 2 * WriterLease.RENEWALS_PER_FILE);
    assertThat(archive().writers().files()).isEmpty();
  }

  /// A contender of any release watches only the files that it listed first.
  @Test
  void theFileThatAContenderWatchesKeepsChangingUntilTheContenderIsGone() throws Exception {
    Store writers = archive().writers();
    String contender = "0".repeat(16);
    try (var lease = new WriterLease(archive(), DAY)) {
      lease.acquire();
      String watched = writers.files().getFirst();
      for (int renewal = 1; renewal < WriterLease.RENEWALS_PER_FILE; renewal++) {
        lease.renew();
      }
      writers.write(contender, new byte[1]);

      for (int renewal = 0; renewal < WriterLease.RENEWALS_PER_FILE; renewal++) {
        long before = writers.size(watched);
        lease.renew();
        assertThat(writers.size(watched)).isPositive().isNotEqualTo(before);
      }
      lease.renew();

      assertThat(writers.files()).doesNotContain(watched, contender);
    }
  }

  @Test
  void aWriterThatLosesItsPreviousFileHasLostTheLease() throws Exception {
    try (var lease = new WriterLease(archive(), DAY)) {
      lease.acquire();
      String watched = archive().writers().files().getFirst();
      for (int renewal = 0; renewal < WriterLease.RENEWALS_PER_FILE; renewal++) {
        lease.renew();
      }
      assertThat(archive().writers().files()).hasSize(2);

      archive().writers().remove(watched);
      lease.renew();

      assertThatThrownBy(lease::requireHeld).hasMessageContaining("taken over");
    }
  }

  @Test
  void aSecondWriterIsRefusedWhileTheFirstRenews() throws Exception {
    try (var first = new WriterLease(archive(), Duration.ofSeconds(1));
        var second = new WriterLease(archive(), Duration.ofSeconds(20))) {
      first.acquire();

      assertThatThrownBy(second::acquire).hasMessageContaining("another process is writing");
      first.requireHeld();
    }
  }

  @Test
  void aSilentWriterIsReplacedAndNoticesIt() throws Exception {
    try (var first = new WriterLease(archive(), DAY);
        var second = new WriterLease(archive(), Duration.ofMillis(100))) {
      first.acquire();
      second.acquire();
      first.renew();

      assertThatThrownBy(first::requireHeld).hasMessageContaining("taken over");
    }
  }
}
