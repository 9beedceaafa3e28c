package io.halcyon.raftstorage.engine.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Purges a model of a large family. Each record has one byte, and odd keys are discarded.
class CompactionPickerTest {
  private static final int LAST = 6;
  private static final int FILE_RECORDS = 3_000;
  private static final int STEP = 4 * FILE_RECORDS;
  private static final int KEYS = 40 * FILE_RECORDS;

  private record ModelFile(TableFile meta, NavigableSet<Integer> keys) {}

  private final List<ModelFile> files = new ArrayList<>();
  private int names;
  private long read;
  private long written;
  private long tombstones;
  private long largestStep;

  @Test
  void aFamilyWithFullLevelsIsReadAndWrittenAboutOnce() {
    add(LAST, every(1), FILE_RECORDS, true);
    add(LAST - 1, every(11), FILE_RECORDS, true);
    add(LAST - 2, every(101), FILE_RECORDS, true);
    add(0, every(1_001), FILE_RECORDS, true);
    long stored = records();

    purge(() -> {});

    assertThat((double) read / stored).isLessThan(1.2);
    assertThat((double) written / stored).isLessThan(0.65);
    assertThat(tombstones).isZero();
  }

  @Test
  void aSmallFileThatSpansTheFamilyDoesNotMakeOneStepOfIt() {
    add(LAST, every(1), FILE_RECORDS, true);
    add(0, every(41), FILE_RECORDS, true);
    long stored = records();

    purge(() -> {});

    assertThat(largestStep).isLessThanOrEqualTo(5 * STEP);
    assertThat((double) read / stored).isLessThan(1.2);
    assertThat(tombstones).isZero();
  }

  @Test
  void aFewRecordsThatSpanTheFamilyAreFilteredInPlace() {
    add(LAST, every(1), FILE_RECORDS, true);
    add(0, new TreeSet<>(List.of(1, 2, KEYS - 1)), FILE_RECORDS, true);

    purge(() -> {});

    assertThat(largestStep).isLessThanOrEqualTo(STEP);
    assertThat(read).isLessThan(KEYS + 10);
    assertThat(tombstones).isEqualTo(2);
  }

  @Test
  void filesThatALoadAppendsMeanwhileAreNotRead() {
    add(LAST, every(1), FILE_RECORDS, true);

    purge(() -> add(LAST, new TreeSet<>(List.of(KEYS + 2 * names)), FILE_RECORDS, true));

    assertThat(read).isEqualTo(KEYS);
  }

  @SeededTest(runs = 4)
  void noRecordEscapesWhileRocksDbCompacts(RandomGenerator random) {
    add(LAST, every(3), random.nextInt(500, FILE_RECORDS), true);
    for (int level : List.of(LAST - 1, LAST - 2, 1)) {
      add(level, every(2 * random.nextInt(3, 2_000) + 1), random.nextInt(20, FILE_RECORDS), true);
    }

    purge(() -> {
      int key = 2 * random.nextInt(KEYS / 2);
      if (files.stream().noneMatch(file -> file.meta().level() == 0)) {
        add(0, new TreeSet<>(List.of(key, 2 * random.nextInt(KEYS / 2))), FILE_RECORDS, false);
      }
      List<ModelFile> upper = files.stream().filter(file -> file.meta().level() < LAST).toList();
      TableFile moved = upper.get(random.nextInt(upper.size())).meta();
      compact(List.of(moved), moved.level() + 1, false, FILE_RECORDS);
    });
  }

  private void purge(Runnable betweenSteps) {
    NavigableSet<Integer> owned = keys();
    owned.removeIf(key -> key % 2 == 1);
    var picker = new CompactionPicker(tables(), LAST, STEP);
    byte[] from = {};
    for (int steps = 0; from != null; steps++) {
      assertThat(steps).isLessThan(500);
      CompactionPicker.Step step = picker.pick(tables(), from);
      if (!step.files().isEmpty()) {
        long before = read;
        long limit = step.fileBytesMax() == 0 ? FILE_RECORDS : step.fileBytesMax();
        compact(step.files(), step.level(), step.filtered(), (int) limit);
        largestStep = Math.max(largestStep, read - before);
        picker.completed(step);
      }
      from = step.next();
      betweenSteps.run();
    }
    NavigableSet<Integer> left = keys();
    assertThat(left.stream().filter(key -> key % 2 == 1)).isEmpty();
    assertThat(left.containsAll(owned)).isTrue();
  }

  /// Like RocksDB, it adds the overlapping files of all levels down to the output.
  private void compact(List<TableFile> picked, int output, boolean filtered, int fileRecords) {
    NavigableSet<Integer> merged = new TreeSet<>();
    boolean old = false;
    for (int level = 0; level <= output; level++) {
      int low = merged.isEmpty() ? Integer.MAX_VALUE : merged.first();
      int high = merged.isEmpty() ? Integer.MIN_VALUE : merged.last();
      for (ModelFile file : List.copyOf(files)) {
        boolean overlaps = file.keys().first() <= high && file.keys().last() >= low;
        if (file.meta().level() == level && (overlaps || picked.contains(file.meta()))) {
          files.removeIf(other -> other.meta().name().equals(file.meta().name()));
          merged.addAll(file.keys());
          read += file.keys().size();
          old |= file.meta().old();
        }
      }
    }
    int before = merged.size();
    merged.removeIf(key -> filtered && key % 2 == 1);
    tombstones += output < LAST ? before - merged.size() : 0;
    written += merged.size();
    add(output, merged, fileRecords, old || output == LAST);
  }

  private void add(int level, NavigableSet<Integer> keys, int fileRecords, boolean old) {
    List<Integer> all = List.copyOf(keys);
    for (int at = 0; at < all.size(); at += fileRecords) {
      var part = new TreeSet<>(all.subList(at, Math.min(all.size(), at + fileRecords)));
      int size = part.size();
      byte[] first = bytes(part.first());
      var meta = new TableFile("f" + names++, level, size, size, first, bytes(part.last()), old);
      files.add(new ModelFile(meta, part));
    }
  }

  private static byte[] bytes(int key) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(key).array();
  }

  private static NavigableSet<Integer> every(int distance) {
    return new TreeSet<>(
        IntStream.iterate(0, key -> key < KEYS, key -> key + distance).boxed().toList());
  }

  private List<TableFile> tables() {
    return files.stream().map(ModelFile::meta).toList();
  }

  private NavigableSet<Integer> keys() {
    NavigableSet<Integer> keys = new TreeSet<>();
    files.forEach(file -> keys.addAll(file.keys()));
    return keys;
  }

  private long records() {
    return files.stream().mapToLong(file -> file.keys().size()).sum();
  }
}
