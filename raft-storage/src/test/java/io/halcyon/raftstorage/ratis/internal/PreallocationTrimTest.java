package io.halcyon.raftstorage.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreallocationTrimTest {
  private static final int PREALLOCATED_BYTES = 128 << 10;
  private static final int LARGE = PreallocationTrim.LARGE_BYTES;

  /// The sizes of the entries of each sync. The fourth sync overflows the write buffer.
  private static final int[][] SYNCS = {
    {LARGE, LARGE}, {LARGE}, {100, LARGE}, {LARGE, 3 * LARGE, LARGE, 2 * LARGE}, {LARGE, 100}
  };

  @TempDir Path directory;

  @Test
  void largeEntriesAreSyncedWithFewZeros() throws IOException {
    Path trimmed = directory.resolve("trimmed");
    Path plain = directory.resolve("plain");
    long zeros = 0;
    try (var first = open(trimmed);
        var second = open(plain)) {
      for (int[] sizes : SYNCS) {
        write(first, sizes);
        PreallocationTrim.beforeSync(first);
        first.flush();
        write(second, sizes);
        second.flush();

        byte[] all = Files.readAllBytes(plain);
        int end = all.length;
        while (all[end - 1] == 0) {
          end--;
        }
        assertThat(Files.readAllBytes(trimmed))
            .isEqualTo(Arrays.copyOf(all, end + PreallocationTrim.RESERVE_BYTES));
        zeros += all.length - end;
      }
    }
    assertThat(zeros).as("what Ratis alone syncs").isGreaterThan(4L * LARGE);
  }

  @Test
  void smallEntriesKeepThePreallocation() throws IOException {
    Path file = directory.resolve("segment");
    try (var stream = open(file)) {
      write(stream, 100, 1000);
      PreallocationTrim.beforeSync(stream);
      stream.flush();

      assertThat(Files.size(file)).isEqualTo(PREALLOCATED_BYTES);
    }
  }

  private static SegmentedRaftLogOutputStream open(Path file) throws IOException {
    return new SegmentedRaftLogOutputStream(
        file.toFile(), false, 64 << 20, PREALLOCATED_BYTES, ByteBuffer.allocate(5 * LARGE));
  }

  private static void write(SegmentedRaftLogOutputStream stream, int... sizes) throws IOException {
    for (int size : sizes) {
      var data = ByteString.copyFromUtf8("x".repeat(size));
      stream.write(
          LogEntryProto.newBuilder()
              .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(data))
              .build());
    }
  }
}
