package io.halcyon.backup.continuous;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.parts.LocalExecution;
import io.halcyon.backup.restore.Chain;
import io.halcyon.backup.series.ReadMarker;
import io.halcyon.backup.series.Scope;
import io.halcyon.backup.series.Series;
import io.halcyon.backup.store.Stores;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.SeededTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;

/// Draws backups, damage, restores and expiries. Each expiry must leave all that is needed, and
/// nothing else.
class RetentionPropertyTest {
  private static final Duration KEEP = Duration.ofHours(6);
  private static final DataFile FILE =
      new DataFile("s1.records", 1, 1, 1, 1, 0, new byte[] {1}, new byte[] {1}, "0".repeat(64));

  /// @param data the model of the scope
  private record Kind(Scope scope, Set<String> data) {}

  private static final List<Kind> KINDS =
      List.of(
          new Kind(new Scope(KeyRange.ALL, ""), Set.of("a", "b", "p", "pq", "r")),
          new Kind(new Scope(KeyRange.ALL, "a"), Set.of("a")),
          new Kind(new Scope(KeyRange.ALL, "b"), Set.of("b")),
          new Kind(prefix(""), Set.of("p", "pq", "r")),
          new Kind(prefix("p"), Set.of("p", "pq")),
          new Kind(prefix("pq"), Set.of("pq")));

  private record Taken(
      BackupDirectory directory,
      long at,
      String cluster,
      Kind kind,
      @Nullable Taken base,
      boolean manual) {
    boolean hasAllOf(Taken other) {
      return cluster.equals(other.cluster) && kind.data().containsAll(other.kind.data());
    }
  }

  @FunctionalInterface
  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final List<Taken> present = new ArrayList<>();
  private final List<Taken> beingRead = new ArrayList<>();
  private final List<Long> moments = new ArrayList<>();
  private final List<List<Segment>> logsBeingRead = new ArrayList<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  @TempDir Path directory;

  private static Scope prefix(String text) {
    return new Scope(KeyRange.prefix(text.getBytes(UTF_8)), "");
  }

  private static <T> T pick(RandomGenerator random, List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  private static long packed(Instant time) {
    return HlcTimestamp.packMillis(time.toEpochMilli());
  }

  private BackupDirectory root() {
    return new BackupDirectory(new Stores().at(directory.toString()), null);
  }

  @SeededTest(runs = 20)
  void aRotationKeepsExactlyWhatIsNeeded(RandomGenerator random) throws Exception {
    List<Kind> kinds = List.of(pick(random, KINDS), pick(random, KINDS), pick(random, KINDS));
    for (int step = 0; step < 50; step++) {
      seriesStep(random, kinds);
    }
  }

  private void seriesStep(RandomGenerator random, List<Kind> kinds)
      throws IOException, InterruptedException {
    now = now.plus(Duration.ofHours(1));
    Series series = new Series(root());
    String cluster = random.nextInt(5) == 0 ? "other" : "own";
    Kind kind = pick(random, kinds);
    switch (present.isEmpty() ? 0 : random.nextInt(12)) {
      case 0, 1, 2, 3, 4 -> {
        BackupDirectory chosen = series.base(cluster, kind.scope(), KEEP, now);
        Taken base = chosen == null ? null : takenAt(chosen);
        Taken next = take(random, series.next(now), cluster, kind, base, false);
        assertThat(isRestorable(next)).isTrue();
        assertThat(base == null || base.hasAllOf(next)).isTrue();
      }
      case 5 -> {
        // A manual backup, or a rotated one of an earlier release, may have a wider base.
        Taken base = pick(random, present);
        boolean manual = random.nextBoolean();
        var _ =
            take(
                random,
                manual ? root().at("manual" + now.getEpochSecond()) : series.next(now),
                base.cluster(),
                base.kind().data().containsAll(kind.data()) ? kind : base.kind(),
                base,
                manual);
      }
      case 6 -> pick(random, present).directory().remove(FILE);
      case 7 -> read(pick(random, present), () -> seriesStep(random, kinds));
      default -> expire(series);
    }
  }

  private Taken takenAt(BackupDirectory backup) {
    String place = backup.store().place();
    return Lists.filter(present, each -> each.directory().store().place().equals(place)).getFirst();
  }

  /// Other steps happen while the backup is being read, within the time of a marker.
  private void read(Taken backup, Step meanwhile) throws IOException, InterruptedException {
    if (beingRead.size() == 2) {
      return;
    }
    beingRead.add(backup);
    var _ =
        ReadMarker.during(
            new LocalExecution<>("no cluster", root(), (_, _) -> {}),
            backup.directory(),
            now,
            () -> {
              for (int step = 0; step < 6; step++) {
                meanwhile.run();
              }
              return true;
            });
    beingRead.removeLast();
  }

  private void expire(Series series) throws IOException {
    List<Taken> restorable = new ArrayList<>();
    for (Taken each : present) {
      if (isRestorable(each)) {
        restorable.add(each);
      }
    }
    List<Taken> needed = new ArrayList<>();
    for (Taken each : present) {
      if (each.manual()
          || each.at() >= packed(now.minus(KEEP))
          || beingRead.contains(each)
          || !Lists.any(
              restorable,
              other -> !other.manual() && other.at() > each.at() && other.hasAllOf(each))) {
        for (Taken link = each; link != null; link = link.base()) {
          needed.add(link);
        }
      }
    }

    var _ = series.expire(KEEP, now);

    present.retainAll(needed);
    assertThat(Lists.map(series.members(), Series.Member::timestamp))
        .isEqualTo(Lists.map(present, Taken::at));
    for (Taken each : present) {
      assertThat(isRestorable(each)).isEqualTo(restorable.contains(each));
    }
  }

  private static boolean isRestorable(Taken backup) throws IOException {
    try {
      for (Chain.Link link : Chain.of(backup.directory()).links()) {
        if (!link.directory().damage(link.manifest()).isEmpty()) {
          return false;
        }
      }
      return true;
    } catch (BackupException _) {
      return false;
    }
  }

  @SeededTest(runs = 20)
  void aContinuousBackupKeepsExactlyWhatIsNeeded(RandomGenerator random) throws Exception {
    Archive archive = new Archive(root());
    archive.create();
    var _ = take(random, archive.full(packed(now)), "own", KINDS.getFirst(), null, false);
    moments.add(packed(now));
    for (int step = 0; step < 40; step++) {
      archiveStep(random, archive);
    }
  }

  private void archiveStep(RandomGenerator random, Archive archive)
      throws IOException, InterruptedException {
    Segment segment = new Segment(packed(now), packed(now.plus(Duration.ofHours(1))));
    now = now.plus(Duration.ofHours(1));
    moments.add(packed(now));
    if (random.nextInt(15) > 0) {
      write(archive.log(), segment.file());
    }
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> {
        var _ = take(random, archive.full(packed(now)), "own", KINDS.getFirst(), null, false);
      }
      case 3 -> pick(random, present).directory().remove(FILE);
      case 4, 5 -> {
        Timeline timeline = archive.timeline().withoutDamage();
        List<Long> restorable = Lists.filter(moments, timeline::restores);
        if (!restorable.isEmpty()) {
          long moment = pick(random, restorable);
          Timeline.Full base = timeline.baseOf(moment);
          logsBeingRead.add(timeline.between(base.timestamp(), moment));
          read(takenAt(base.directory()), () -> archiveStep(random, archive));
          logsBeingRead.removeLast();
        }
      }
      default -> expire(archive);
    }
  }

  private void expire(Archive archive) throws IOException {
    long limit = packed(now.minus(KEEP));
    Timeline before = archive.timeline().withoutDamage();
    List<Long> needed = Lists.filter(moments, at -> at >= limit);
    long first =
        before.fulls().stream()
            .mapToLong(Timeline.Full::timestamp)
            .filter(at -> at <= limit)
            .max()
            .orElse(0);

    archive.expire(limit, packed(now));

    Timeline after = archive.timeline();
    assertThat(Lists.filter(needed, after.withoutDamage()::restores))
        .isEqualTo(Lists.filter(needed, before::restores));
    assertThat(logsBeingRead).allMatch(after.segments()::containsAll);
    present.removeIf(each -> each.at() < first && !beingRead.contains(each));
    assertThat(Lists.map(after.fulls(), Timeline.Full::timestamp))
        .isEqualTo(Lists.map(present, Taken::at));
    assertThat(after.segments()).allMatch(each -> each.until() > present.getFirst().at());
  }

  /// A database has other tables each time.
  private Taken take(
      RandomGenerator random,
      BackupDirectory target,
      String cluster,
      Kind kind,
      @Nullable Taken base,
      boolean manual)
      throws IOException {
    Scope scope = kind.scope();
    write(target, "data/" + FILE.name());
    var manifest =
        new Manifest(
            Manifest.FORMAT,
            Long.toString(packed(now)),
            cluster,
            now.toString(),
            packed(now),
            base == null
                ? null
                : new Manifest.Base(
                    Long.toString(base.at()),
                    target.store().locate(base.directory().store()),
                    base.at()),
            scope.range().start(),
            scope.range().end(),
            1,
            List.of(FILE),
            scope.database().isEmpty()
                ? null
                : new Manifest.Database(scope.database(), List.of(random.nextInt(100, 200)), true));
    target.finish(target.encode(manifest));
    present.add(new Taken(target, packed(now), cluster, kind, base, manual));
    return present.getLast();
  }

  private static void write(BackupDirectory folder, String name) throws IOException {
    Path file = Path.of(folder.store().show(name));
    Files.createDirectories(file.resolveSibling(""));
    Files.write(file, new byte[1]);
  }
}
