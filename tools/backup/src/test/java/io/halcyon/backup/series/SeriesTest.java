package io.halcyon.backup.series;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.backup.KeyRange;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.store.Store;
import io.halcyon.backup.store.Stores;
import io.halcyon.core.hlc.HlcTimestamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeriesTest {
  private static final Instant START = Instant.parse("2026-01-01T03:00:00Z");
  private static final Duration WEEK = Duration.ofDays(7);
  private static final DataFile FILE =
      new DataFile("s1.records", 1, 1, 1, 1, 0, new byte[] {1}, new byte[] {1}, "0".repeat(64));

  private Path place = Path.of("");
  private Series series = new Series(directory(place));
  private String cluster = "cluster";
  private KeyRange range = KeyRange.ALL;
  private Manifest.@Nullable Database database;

  @BeforeEach
  void place(@TempDir Path directory) {
    place = directory;
    series = new Series(directory(directory));
  }

  private static BackupDirectory directory(Path place) {
    try (Stores stores = new Stores()) {
      return new BackupDirectory(stores.at(place.toString()), null);
    }
  }

  private static Instant day(int day) {
    return START.plus(Duration.ofDays(day));
  }

  /// Takes the next backup as `halcyon backup rotate` does; returns whether it is a full one.
  private boolean take(int day) throws IOException {
    BackupDirectory base = series.base(cluster, scope(), WEEK, day(day));
    finish(series.next(day(day)), "day" + day, day(day), base);
    return base == null;
  }

  /// Takes a backup as `halcyon backup create` does.
  private BackupDirectory create(String name, int day, @Nullable BackupDirectory base)
      throws IOException {
    BackupDirectory target = directory(place.resolve(name));
    finish(target, name, day(day), base);
    return target;
  }

  private void finish(BackupDirectory target, String id, Instant at, @Nullable BackupDirectory base)
      throws IOException {
    Manifest.@Nullable Base added = null;
    if (base != null) {
      Manifest manifest = base.manifest();
      added =
          new Manifest.Base(
              manifest.id(), target.store().locate(base.store()), manifest.timestamp());
    }
    target.store().write("data/" + FILE.name(), new byte[1]);
    target.finish(
        target.encode(
            new Manifest(
                Manifest.FORMAT,
                id,
                cluster,
                at.toString(),
                HlcTimestamp.packMillis(at.toEpochMilli()),
                added,
                range.start(),
                range.end(),
                1,
                List.of(FILE),
                database)));
  }

  private Path file(String name) throws IOException {
    Path file = place.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, "text");
  }

  private static void loseChecksum(BackupDirectory backup) throws IOException {
    backup.store().remove("MANIFEST.json.sha256");
  }

  private List<String> expire(Duration keep, Instant now) throws IOException {
    return series.expire(keep, now).deleted();
  }

  private Scope scope() {
    return new Scope(range, database == null ? "" : database.name());
  }

  private void onlyDatabase(String name) {
    range = KeyRange.SQL;
    database = new Manifest.Database(name, List.of(), true);
  }

  private List<String> left() throws IOException {
    return series.members().stream().map(member -> member.manifest().id()).toList();
  }

  @Test
  void aFullBackupComesEveryWeekAndGoesWithAllThatAddToIt() throws IOException {
    for (int day = 0; day < 16; day++) {
      assertThat(take(day)).as("day %d", day).isEqualTo(day % 7 == 0);
    }
    // Day 6 is what is left to restore of the first week.
    assertThat(expire(WEEK, day(13))).isEmpty();
    assertThat(expire(WEEK, day(13).plusSeconds(1))).hasSize(7);
    assertThat(left()).hasSize(9).startsWith("day7", "day8");
    assertThat(expire(Duration.ZERO, day(100))).hasSize(7);
    assertThat(left()).as("the newest stay").containsExactly("day14", "day15");
  }

  @Test
  void whatWasInterruptedGoesLater() throws IOException {
    boolean full = take(0);
    Path begun = place.resolve("20260102T030000Z/data/s1-00001.records.tmp");
    Files.createDirectories(begun.getParent());
    Files.writeString(begun, "half");
    Files.createDirectories(place.resolve("something-else"));
    assertThat(expire(WEEK, day(4))).as("a paused job may go on").isEmpty();
    assertThat(expire(WEEK, day(6))).hasSize(1);
    assertThat(begun).doesNotExist();
    assertThat(place.resolve("something-else")).exists();
    assertThat(full).isTrue();
    assertThat(series.newest().manifest().id()).isEqualTo("day0");
  }

  @Test
  void anotherClustersBackupIsNotAddedTo() throws IOException {
    assertThat(take(0)).isTrue();
    assertThat(series.base("cluster", scope(), WEEK, day(1))).isNotNull();
    assertThat(series.base("restored", scope(), WEEK, day(1))).isNull();
  }

  @Test
  void anotherClustersBackupReplacesNone() throws IOException {
    take(0);
    cluster = "installed again";
    take(20);
    assertThat(expire(WEEK, day(20))).isEmpty();
  }

  @Test
  void aBackupIsReplacedOnlyByOneWithAllItsKeys() throws IOException {
    take(0);
    onlyDatabase("a");
    take(10);
    onlyDatabase("b");
    take(20);
    assertThat(expire(WEEK, day(20))).isEmpty();
    range = KeyRange.ALL;
    database = null;
    take(30);
    assertThat(expire(WEEK, day(30))).hasSize(3);
  }

  @Test
  void aChainThatLacksAFileIsNotContinuedAndReplacesNone() throws IOException {
    take(0);
    take(20);
    take(21);
    series.next(day(20)).remove(FILE);
    assertThat(expire(WEEK, day(21))).isEmpty();
    assertThat(take(22)).as("a full one").isTrue();
  }

  @Test
  void theMarkerOfALostReaderKeepsAChainUntilItsDeadline() throws IOException {
    for (int day : new int[] {0, 1, 20}) {
      take(day);
    }
    String marker = "READER-20260125T030000Z-0123456789abcdef";
    Path folder = file("20260102T030000Z/" + marker).resolveSibling("");

    Retention.Outcome outcome = series.expire(WEEK, day(24));
    assertThat(outcome.deleted()).isEmpty();
    assertThat(outcome.warnings()).singleElement().asString().contains(marker);

    assertThat(expire(WEEK, day(25))).hasSize(2);
    assertThat(folder).doesNotExist();
  }

  @Test
  void theNewestIsRefusedIfAnOlderOneHasOtherKeys() throws IOException {
    take(0);
    range = KeyRange.prefix(new byte[] {'p'});
    take(10);
    assertThatThrownBy(series::newest).hasMessageContaining("has only");
  }

  @Test
  void theNewestIsTheOneWithTheLatestTimestampWhateverItsName() throws IOException {
    create("monday", 0, null);
    take(1);
    assertThat(series.newest().manifest().id()).isEqualTo("day1");
    create("0-first-by-name", 2, null);
    create("29990101T000000Z", 1, null);
    assertThat(series.newest().manifest().id()).isEqualTo("0-first-by-name");
  }

  @Test
  void anUnreadableBackupIsSkippedOnlyIfItIsCertainlyOlder() throws IOException {
    take(0);
    take(7);
    take(14);
    loseChecksum(series.next(day(0)));
    assertThat(series.newest().manifest().id()).isEqualTo("day14");

    loseChecksum(create("manual", 15, null));
    Path manifest = place.resolve("manual/MANIFEST.json");
    Files.setLastModifiedTime(manifest, FileTime.from(day(15)));
    assertThatThrownBy(series::newest)
        .hasMessageContainingAll("manual/MANIFEST.json", "may be the newest", "20260115T030000Z");
    Files.setLastModifiedTime(manifest, FileTime.from(day(13)));
    assertThat(series.newest().manifest().id()).isEqualTo("day14");

    loseChecksum(series.next(day(14)));
    assertThatThrownBy(series::newest).hasMessageContaining("20260115T030000Z/MANIFEST.json");
  }

  @Test
  void backupsOfOthersAreNeitherDeletedNorAddedTo() throws IOException {
    create("monday", 0, null);
    create("20200101T000000Z", 0, null);
    assertThat(take(1)).as("a full one").isTrue();
    take(20);
    create("later", 21, null);
    assertThat(expire(Duration.ZERO, day(100))).hasSize(1);
    assertThat(left()).containsExactlyInAnyOrder("monday", "20200101T000000Z", "day20", "later");
  }

  @Test
  void whatAKeptIncrementalBackupNeedsStays() throws IOException {
    for (int day = 0; day < 4; day++) {
      take(day);
    }
    BackupDirectory manual = create("manual", 4, series.next(day(1)));
    take(20);
    assertThat(expire(WEEK, day(20))).hasSize(2);
    assertThat(left()).containsExactly("day0", "day1", "manual", "day20");

    loseChecksum(manual);
    assertThat(expire(WEEK, day(20))).as("it may be repaired").isEmpty();
    manual.store().delete(BackupDirectory.MANIFEST);
    assertThat(expire(WEEK, day(20))).hasSize(2);
  }

  @Test
  void aChainIsKeptAcrossAnUnreadableLinkAndNotContinued() throws IOException {
    for (int day = 0; day < 3; day++) {
      take(day);
    }
    loseChecksum(series.next(day(1)));
    assertThat(take(3)).as("a full one").isTrue();
    assertThat(expire(Duration.ofDays(2), day(3))).isEmpty();
  }

  @Test
  void aChainWhoseBaseWasRenamedIsNotContinued() throws IOException {
    take(0);
    take(1);
    Files.move(place.resolve("20260101T030000Z"), place.resolve("archive"));
    assertThat(take(2)).as("a full one").isTrue();
  }

  @Test
  void filesOfOthersStayWhateverTheirFolderIsCalled() throws IOException {
    take(0);
    take(20);
    Path data = file("20260101T030000Z/data/s1-00001.records");
    List<Path> others =
        List.of(
            file("20260101T030000Z/notes.txt"),
            file("20250101T000000Z/dump.sql"),
            file("20250102T000000Z/shop/MANIFEST.json"));
    assertThat(expire(WEEK, day(20))).hasSize(1);
    assertThat(left()).containsExactly("day20");
    assertThat(data).doesNotExist();
    assertThat(others).allMatch(Files::exists);
  }

  @Test
  void aKeepFileTakesABackupAndItsBasesOutOfTheRotation() throws IOException {
    for (int day : new int[] {0, 1, 2, 20}) {
      take(day);
    }
    file("20260102T030000Z/KEEP");
    assertThat(expire(WEEK, day(20))).hasSize(1);
    assertThat(left()).containsExactly("day0", "day1", "day20");
  }

  /// A link to itself makes `stat` fail with another error than "no such file".
  @ParameterizedTest
  @ValueSource(strings = {"MANIFEST.json", "KEEP"})
  void aFileThatCannotBeLookedUpStopsTheExpiry(String name) throws IOException {
    var _ = take(0);
    var _ = take(8);
    Store old = series.members().getFirst().directory().store();
    old.remove(name);
    Files.createSymbolicLink(Path.of(old.show(name)), Path.of(name));

    assertThatThrownBy(() -> expire(WEEK, day(9))).isInstanceOf(IOException.class);

    assertThat(Path.of(old.show("MANIFEST.json.sha256"))).exists();
  }
}
