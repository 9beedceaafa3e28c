package io.halcyon.sql.table.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EntrySorterTest {
  private static final int STATEMENT_BYTES = 64 << 10;
  private static final int BUFFER_BYTES = STATEMENT_BYTES / 8;

  @TempDir Path directory;

  private static ProcessMemory memory(Path directory, long diskBytes) {
    return new ProcessMemory(
        STATEMENT_BYTES, STATEMENT_BYTES, new SpillSpace(directory, diskBytes));
  }

  /// The keys repeat, share long prefixes, are prefixes of each other, and end in zeros.
  @SeededTest(runs = 20)
  void entriesComeOutOnceAndInKeyOrder(RandomGenerator random) {
    HexFormat hex = HexFormat.of();
    try (EntrySorter sorter = new EntrySorter(memory(directory, random.nextInt(3) * 50_000L))) {
      for (int run = 0; run < 2; run++) {
        List<String> added = new ArrayList<>();
        for (int i = random.nextInt(3_000); i > 0; i--) {
          byte[] key = new byte[random.nextInt(random.nextBoolean() ? 8 : 70)];
          for (int changed = 0; changed < 2 && key.length > 0; changed++) {
            key[random.nextInt(key.length)] = (byte) (127 * random.nextInt(3));
          }
          byte[] value = new byte[i % 500 == 0 ? 2 * BUFFER_BYTES : random.nextInt(4)];
          random.nextBytes(value);
          sorter.add(key, value);
          added.add(hex.formatHex(key) + " " + hex.formatHex(value));
        }
        List<String> drained = new ArrayList<>();

        sorter.drain(
            (key, value) -> drained.add(hex.formatHex(key) + " " + hex.formatHex(value)), () -> {});

        assertThat(drained).map(entry -> entry.split(" ", 2)[0]).isSorted();
        assertThat(drained.stream().sorted()).isEqualTo(added.stream().sorted().toList());
      }
    }
  }

  @Test
  void aRunHasBoundedMemoryAndDiskSpaceAndReleasesBoth() {
    ProcessMemory memory = memory(directory, 1 << 30);
    try (EntrySorter sorter = new EntrySorter(memory)) {
      assertThat(fill(sorter)).isBetween(31 * BUFFER_BYTES, 33 * BUFFER_BYTES);
      assertThat(memory.bytes()).isLessThan(2L * BUFFER_BYTES);
      assertThat(memory.space().bytes()).isBetween(32L * BUFFER_BYTES, 36L * BUFFER_BYTES);
      assertThat(sorter.isOverfull()).isFalse();
    }
    assertThat(memory.bytes()).isZero();
    assertThat(memory.space().bytes()).isZero();
  }

  @Test
  void halfOfTheDiskSpaceIsLeftToQueries() {
    ProcessMemory memory = memory(directory, 20 * BUFFER_BYTES);
    try (EntrySorter sorter = new EntrySorter(memory)) {
      assertThat(fill(sorter)).isLessThan(12 * BUFFER_BYTES);
      assertThat(memory.space().bytes()).isBetween(8L * BUFFER_BYTES, 11L * BUFFER_BYTES);
    }
  }

  @Test
  void withoutAUsableDirectoryARunHasOneBuffer() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    try (EntrySorter sorter = new EntrySorter(memory(file, 1 << 30))) {
      int bytes = fill(sorter);
      int[] drained = {0};
      sorter.drain((key, value) -> drained[0] += key.length + value.length, () -> {});

      assertThat(bytes).isBetween(BUFFER_BYTES, 2 * BUFFER_BYTES).isEqualTo(drained[0]);
    }
  }

  /// Returns the bytes of a full run.
  private static int fill(EntrySorter sorter) {
    int bytes = 0;
    while (!sorter.isFull()) {
      sorter.add(ByteBuffer.allocate(8).putInt(-bytes).array(), new byte[120]);
      bytes += 128;
    }
    return bytes;
  }
}
