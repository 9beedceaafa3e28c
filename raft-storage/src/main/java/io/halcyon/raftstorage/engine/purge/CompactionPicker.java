package io.halcyon.raftstorage.engine.purge;

import io.halcyon.raftstorage.engine.format.Layout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Picks the compactions that purge one column family.
///
/// A filter drops a record without a tombstone only in the last level. The old files of the upper
/// levels, which hold about a hundredth of the data, are therefore first merged into the level
/// above the last, the *parent level*. The two remaining levels are then compacted into the last in
/// key order, a few files at a time. A small family needs just one compaction.
///
/// RocksDB's own compactions go on between the steps. They only move old records down, and no entry
/// writes new records of discarded tokens, so a purged level or key range stays purged.
///
/// Not thread-safe.
final class CompactionPicker {
  /// The limit of a step, as a multiple of its usual size. RocksDB may start no other compaction of
  /// the store during a step.
  private static final int STEPS_MAX = 4;

  /// A file with fewer tombstones than this triggers no compaction.
  private static final int FEW_RECORDS = 2048;

  private static final int PIECES = 16;

  /// A compaction of `files` into `level`.
  ///
  /// @param fileBytesMax the size of the output files; 0 for the family's usual size
  /// @param next the first key that is not purged afterwards; null if the family is finished
  @SuppressWarnings("ArrayRecordComponent")
  record Step(
      List<TableFile> files,
      int level,
      boolean filtered,
      long fileBytesMax,
      byte @Nullable [] next) {
    long bytes() {
      return bytesOf(files);
    }
  }

  private final int lastLevel;
  private final long stepBytes;

  /// The key ranges of the old files at the start, first key to last. Files of later loads can look
  /// old too, and a purge that followed them might never end.
  private final NavigableMap<byte[], byte[]> oldRanges = new TreeMap<>(Arrays::compareUnsigned);

  /// The levels above this one have no old records.
  private int topLevel;

  /// The parent level is purged below this key.
  private byte[] parentPurgedTo = {};

  /// The file that was last cut into pieces.
  private @Nullable TableFile cut;

  CompactionPicker(List<TableFile> files, int lastLevel, long stepBytes) {
    this.lastLevel = lastLevel;
    this.stepBytes = stepBytes;
    files.stream()
        .filter(TableFile::old)
        .sorted(Comparator.comparing(TableFile::first, Arrays::compareUnsigned))
        .forEach(this::addOldRange);
  }

  private void addOldRange(TableFile file) {
    Map.Entry<byte[], byte[]> before = oldRanges.lastEntry();
    if (before == null || Arrays.compareUnsigned(before.getValue(), file.first()) < 0) {
      oldRanges.put(file.first(), file.last());
    } else {
      oldRanges.put(before.getKey(), max(before.getValue(), file.last()));
    }
  }

  /// Returns the next step, which has no files if nothing is left.
  ///
  /// @param files all current files of the family
  /// @param from the first key that is not purged
  Step pick(List<TableFile> files, byte[] from) {
    List<TableFile> due =
        files.stream()
            .filter(file -> isDue(file, from))
            .sorted(Comparator.comparing(this::firstDueKey, Arrays::compareUnsigned))
            .toList();
    int top = due.stream().mapToInt(TableFile::level).min().orElse(lastLevel);
    if (top >= lastLevel - 1) {
      topLevel = lastLevel - 1;
      return nextRange(files, due, from);
    }
    if (bytesOf(files) <= STEPS_MAX * stepBytes) {
      return new Step(due, lastLevel, true, 0, null);
    }
    int below =
        files.stream()
            .mapToInt(TableFile::level)
            .filter(level -> level > top && level < lastLevel)
            .min()
            .orElse(lastLevel - 1);
    return new Step(
        due.stream().filter(file -> file.level() == top).toList(), below, false, 0, from);
  }

  /// Records that a step has succeeded.
  void completed(Step step) {
    TableFile first = step.files().getFirst();
    if (first.level() < step.level() && !step.filtered()) {
      topLevel = first.level() + 1;
    } else if (!step.filtered()) {
      cut = first;
    } else if (step.level() < lastLevel) {
      parentPurgedTo = Layout.successor(first.last());
    }
  }

  private boolean isDue(TableFile file, byte[] from) {
    Map.Entry<byte[], byte[]> range = oldRanges.floorEntry(file.last());
    return file.old()
        && file.level() >= topLevel
        && !file.endsBefore(max(from, firstDueKey(file)))
        && range != null
        && Arrays.compareUnsigned(range.getValue(), file.first()) >= 0;
  }

  private byte[] firstDueKey(TableFile file) {
    return file.level() == lastLevel - 1 ? max(file.first(), parentPurgedTo) : file.first();
  }

  /// Takes the first files that are due, and the files of the last level that they overlap.
  private Step nextRange(List<TableFile> files, List<TableFile> due, byte[] from) {
    Set<TableFile> taken = new LinkedHashSet<>();
    for (TableFile file : due) {
      if (taken.contains(file)) {
        continue;
      }
      byte[] first = firstDueKey(file);
      List<TableFile> merged = withOverlapped(file, files);
      boolean wide = merged.size() > 2 && bytesOf(merged) > STEPS_MAX * stepBytes;
      if (wide && taken.stream().allMatch(other -> other.level() == lastLevel)) {
        return narrow(file, from);
      }
      if (wide || (bytesOf(taken) >= stepBytes && Arrays.compareUnsigned(first, from) > 0)) {
        return new Step(List.copyOf(taken), lastLevel, true, 0, max(first, from));
      }
      taken.addAll(merged);
    }
    return new Step(List.copyOf(taken), lastLevel, true, 0, null);
  }

  private List<TableFile> withOverlapped(TableFile file, List<TableFile> files) {
    List<TableFile> merged = new ArrayList<>(List.of(file));
    if (file.level() < lastLevel) {
      files.stream()
          .filter(other -> other.level() == lastLevel && other.overlaps(file))
          .forEach(merged::add);
    }
    return merged;
  }

  /// Cuts a file of the parent level that overlaps too much of the last level into pieces. Once a
  /// piece has few records, or a single block, it is filtered in place.
  private Step narrow(TableFile file, byte[] from) {
    boolean uncut =
        cut != null && Arrays.equals(cut.first(), file.first()) && cut.records() <= file.records();
    boolean few = uncut || file.records() <= FEW_RECORDS;
    long fileBytesMax = few ? 0 : Math.max(1, file.bytes() / PIECES);
    return new Step(List.of(file), file.level(), few, fileBytesMax, from);
  }

  private static long bytesOf(Iterable<TableFile> files) {
    long bytes = 0;
    for (TableFile file : files) {
      bytes += file.bytes();
    }
    return bytes;
  }

  private static byte[] max(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) < 0 ? other : one;
  }
}
