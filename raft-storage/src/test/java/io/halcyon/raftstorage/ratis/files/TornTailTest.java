package io.halcyon.raftstorage.ratis.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.log.TestEntries;
import io.halcyon.raftstorage.ratis.LogCut;
import io.halcyon.raftstorage.ratis.StoppedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The same bytes are a torn write above the sync mark, and damage at or below it.
class TornTailTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final AppliedPosition NOTHING = new AppliedPosition(0, 0);
  private static final int PAGE = 4096;
  private static final int FILE_BYTES = 64 * 1024;

  /// Entries 0 to 4 are small, entry 5 has five pages, and entries 6 and 7 are small.
  private static final int LARGE = 5;

  @TempDir Path directory;
  private Path current;
  private Path file;
  private final List<LogEntryProto> entries = new ArrayList<>();

  @BeforeEach
  void createTheLogsDirectory() throws IOException {
    current =
        Files.createDirectories(StoppedLog.group(directory, "test", SHARD).resolve("current"));
    file = current.resolve("log_inprogress_0");
    Files.writeString(current.resolve("raft-meta"), "term=1\nvotedFor=\n");
  }

  enum Loss {
    /// The write stops at a page boundary inside a value of zeros.
    END_INSIDE_ZEROS("\0", 2 * PAGE, FILE_BYTES),
    END_INSIDE_TEXT("x", 2 * PAGE + 17, FILE_BYTES),
    PAGE_IN_THE_MIDDLE("x", 2 * PAGE, 3 * PAGE),
    SECTOR_IN_THE_MIDDLE("x", 2 * PAGE, 2 * PAGE + 512),
    /// The rest of the page in which the entry begins.
    FIRST_PAGE("x", -1, PAGE),
    WHOLE_ENTRIES("x", -1, FILE_BYTES);

    private final String filler;
    private final int from;
    private final int to;

    Loss(String filler, int from, int to) {
      this.filler = filler;
      this.from = from;
      this.to = to;
    }
  }

  private byte[] segment(String filler) throws IOException {
    for (int index = 0; index < 8; index++) {
      byte[] effects = TestEntries.put(1, "k", index == LARGE ? filler.repeat(5 * PAGE) : "v");
      var data =
          StateMachineLogEntryProto.newBuilder()
              .setLogData(UnsafeByteOperations.unsafeWrap(effects));
      entries.add(
          LogEntryProto.newBuilder()
              .setTerm(1)
              .setIndex(index)
              .setStateMachineLogEntry(data)
              .build());
    }
    return Arrays.copyOf(SegmentScan.encode(entries), FILE_BYTES);
  }

  private int startOf(int index) throws IOException {
    return SegmentScan.encode(entries.subList(0, index)).length;
  }

  private byte[] write(Loss loss) throws IOException {
    byte[] bytes = segment(loss.filler);
    Arrays.fill(bytes, loss.from < 0 ? startOf(LARGE) : loss.from, loss.to, (byte) 0);
    Files.write(file, bytes);
    return bytes;
  }

  private void syncedUpTo(long index) throws IOException {
    try (var mark = new SyncMark(current)) {
      mark.write(new SyncMark.Position(1, index));
    }
  }

  private long lastIndex(AppliedPosition stored) throws IOException {
    return StoppedLog.read(directory, "test", SHARD, stored, _ -> {}).last().index();
  }

  private LogCut cut(AppliedPosition stored) throws IOException {
    LogCut cut = LogCut.plan(directory, "test", SHARD, stored).orElseThrow();
    cut.apply(Files.createDirectory(directory.resolve("originals")));
    return cut;
  }

  @ParameterizedTest
  @EnumSource
  void whatWasNeverSyncedIsCutOff(Loss loss) throws IOException {
    write(loss);
    syncedUpTo(LARGE - 1);

    assertThat(lastIndex(NOTHING)).isEqualTo(LARGE - 1);
    LogSegments.recover(current);

    assertThat(LogSegments.firstBadPosition(file)).isNegative();
    assertThat(LogSegments.entries(file)).isEqualTo(entries.subList(0, LARGE));
    assertThat(LogSegments.damageAtEnd(current, 0)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void whatWasSyncedIsDamageAndIsCutOnlyOnRequest(Loss loss) throws IOException {
    byte[] damaged = write(loss);
    syncedUpTo(7);

    LogSegments.recover(current);
    assertThat(file).hasBinaryContent(damaged);
    assertThat(LogSegments.damageAtEnd(current, 0)).isPresent();
    assertThatThrownBy(() -> lastIndex(NOTHING)).isInstanceOf(HalcyonException.class);

    assertThat(cut(NOTHING).dropped()).isEqualTo(3);
    assertThat(lastIndex(NOTHING)).isEqualTo(LARGE - 1);
    assertThat(directory.resolve("originals/log_inprogress_0")).hasBinaryContent(damaged);
  }

  @Test
  void withoutAMarkAnEndInsideZerosIsTorn() throws IOException {
    write(Loss.END_INSIDE_ZEROS);

    assertThat(lastIndex(NOTHING)).isEqualTo(LARGE - 1);
  }

  @Test
  void withoutAMarkAMissingPageIsDamage() throws IOException {
    write(Loss.PAGE_IN_THE_MIDDLE);

    assertThat(LogSegments.damage(current)).isPresent();
  }

  /// After a power loss the mark can be behind the acknowledged entries.
  @Test
  void aFlippedBitAboveTheMarkIsDamage() throws IOException {
    byte[] whole = segment("x");
    syncedUpTo(LARGE);

    for (int at = startOf(LARGE + 1); at < startOf(8); at++) {
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        byte[] flipped = whole.clone();
        flipped[at] ^= (byte) (1 << bit);
        assertThat(new SegmentScan(flipped).looksPartlyWritten())
            .as("bit %d at %d", bit, at)
            .isFalse();
      }
    }
  }

  @Test
  void aLaterTermMayHaveTruncatedWhatWasSynced() throws IOException {
    write(Loss.WHOLE_ENTRIES);
    syncedUpTo(7);
    Files.writeString(current.resolve("raft-meta"), "term=2\nvotedFor=\n");

    assertThat(LogSegments.damageAtEnd(current, 0)).isEmpty();
  }

  @Test
  void aCutOfDamageThatTheStoreHasAppliedDropsNothing() throws IOException {
    write(Loss.PAGE_IN_THE_MIDDLE);
    syncedUpTo(7);
    var stored = new AppliedPosition(1, LARGE);

    assertThat(cut(stored).dropped()).isZero();

    assertThat(lastIndex(stored)).isEqualTo(7);
  }
}
