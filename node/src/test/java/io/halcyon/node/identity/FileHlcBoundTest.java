package io.halcyon.node.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.core.testing.SeededTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rule C3: a node's clock never goes back across restarts.
class FileHlcBoundTest {
  private static final int SLOT = 12;

  @TempDir Path directory;

  private final FakeClock time = new FakeClock();

  private Path file() {
    return directory.resolve("hlc-bound");
  }

  private FileHlcBound open() throws IOException {
    return FileHlcBound.open(file(), time, false);
  }

  @Test
  void theBoundIsDurableBeforeItIsExceeded() throws IOException {
    try (FileHlcBound bound = open()) {
      long ts = bound.current() + 1_000;
      bound.ensureAbove(ts);
      assertThat(bound.current()).isGreaterThanOrEqualTo(ts);
      try (FileHlcBound other = open()) {
        assertThat(other.current()).isEqualTo(bound.current());
      }
    }
  }

  @Test
  void oneWriteServesForALead() throws IOException {
    try (FileHlcBound bound = open()) {
      long start = HlcTimestamp.packMillis(time.millis());
      long lead = HlcTimestamp.packMillis(FileHlcBound.LEAD_MILLIS);
      assertThat(bound.current()).isEqualTo(start + lead);
      bound.ensureAbove(start + lead);
      bound.extend(start);
      assertThat(bound.current()).isEqualTo(start + lead);
      time.advanceMillis(FileHlcBound.LEAD_MILLIS * 2 / 3);
      long later = HlcTimestamp.packMillis(time.millis());
      bound.extend(later);
      assertThat(bound.current()).isEqualTo(later + lead);
    }
  }

  @Test
  void aRestartedClockIsAboveEverythingItEverSaid() throws IOException {
    long said;
    try (FileHlcBound bound = open()) {
      said = new HlcClock(time, ClockConfig.DEFAULT, bound).now();
    }
    time.jumpTo(FakeClock.START_MILLIS - 60_000);
    try (FileHlcBound bound = open()) {
      HlcClock clock = new HlcClock(time, ClockConfig.DEFAULT, bound);
      assertThat(clock.peek()).isGreaterThanOrEqualTo(said);
      assertThat(clock.now()).isGreaterThan(said);
    }
  }

  @Test
  void restartsDoNotRatchetTheClockUp() throws IOException {
    for (int i = 0; i < 10; i++) {
      try (FileHlcBound bound = open()) {
        HlcClock clock = new HlcClock(time, ClockConfig.DEFAULT, bound);
        clock.now();
        bound.extend(clock.tick());
        assertThat(clock.leadMillis()).isLessThanOrEqualTo(FileHlcBound.LEAD_MILLIS);
      }
    }
  }

  /// Restarts and torn writes in any order: what was once durable stays so.
  @SeededTest(runs = 30)
  void theBoundNeverGoesBackAfterATornWrite(RandomGenerator random) throws IOException {
    Files.deleteIfExists(file());
    long promised = 0;
    long ts;
    for (int i = 0; i < 12; i++) {
      try (FileHlcBound bound = open()) {
        assertThat(bound.current()).isGreaterThanOrEqualTo(promised);
        for (int n = random.nextInt(3); n > 0; n--) {
          ts = bound.current() + 1;
          bound.ensureAbove(ts);
        }
        promised = bound.current();
        if (random.nextBoolean()) {
          byte[] before = Files.readAllBytes(file());
          bound.ensureAbove(promised + 1);
          Files.write(file(), torn(before, Files.readAllBytes(file()), random));
        } else {
          promised = bound.current();
        }
      }
    }
  }

  /// Of the slot that differs only some bytes have reached the disk.
  private static byte[] torn(byte[] before, byte[] after, RandomGenerator random) {
    byte[] torn = after.clone();
    int reached = random.nextInt(SLOT);
    for (int slot = 0; slot < after.length; slot += SLOT) {
      for (int i = reached; i < SLOT; i++) {
        torn[slot + i] = slot + i < before.length ? before[slot + i] : 0;
      }
    }
    return torn;
  }

  @Test
  void aFileWithoutAWholeSlotIsRefused() throws IOException {
    try (FileHlcBound bound = open()) {
      bound.ensureAbove(bound.current() + 1);
    }
    byte[] whole = Files.readAllBytes(file());
    assertThat(whole).hasSize(2 * SLOT);
    byte[] one = whole.clone();
    one[3] ^= 1;
    Files.write(file(), one);
    open().close();
    one[SLOT + 3] ^= 1;
    Files.write(file(), one);
    assertThatThrownBy(this::open)
        .isInstanceOf(IOException.class)
        .hasMessageContaining("clock bound file")
        .hasMessageContaining("is damaged");
    Files.write(file(), new byte[] {1, 2, 3});
    assertThatThrownBy(this::open).hasMessageContaining("is damaged");
    Files.write(file(), new byte[2 * SLOT]);
    assertThatThrownBy(this::open).hasMessageContaining("is damaged");
  }

  @Test
  void aThreadThatIsInterruptedDoesNotEndTheBoundForAll() throws IOException {
    try (FileHlcBound bound = open()) {
      long wanted = bound.current() + 1;
      Thread.currentThread().interrupt();
      try {
        bound.ensureAbove(wanted);
      } finally {
        assertThat(Thread.interrupted()).isTrue();
      }
      assertThat(bound.current()).isEqualTo(wanted);
    }
  }

  @Test
  void aBoundThatCannotBeWrittenIsNotTakenForDurable() throws IOException {
    FileHlcBound bound = open();
    long before = bound.current();
    bound.close();
    assertThatThrownBy(() -> bound.ensureAbove(before + 1))
        .hasMessageContaining("cannot make the clock's bound durable");
    assertThat(bound.current()).isEqualTo(before);
    assertThatThrownBy(() -> bound.extend(0))
        .as("whoever looks after it learns of that")
        .hasMessageContaining("cannot make the clock's bound durable");
  }
}
