package io.halcyon.node.replica.command;

import static io.halcyon.node.testing.Requests.getAt;
import static io.halcyon.node.testing.Requests.writeCall;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.testing.TestShard;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.ShardDropRequest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests dropping a table's keys. They leave no MVCC history, so reads at timestamps before the
/// drop must be rejected.
class DropTest {
  private static final long DROPPED = HlcTimestamp.packMillis(FakeClock.START_MILLIS - 1_000);

  @TempDir Path directory;

  private static OpRequest drop() {
    return writeCall(
        Call.newBuilder()
            .setShardDrop(
                ShardDropRequest.newBuilder()
                    .setStart(ByteString.copyFrom(new byte[] {StoredKey.SQL, 0, 0, 1, 0}))
                    .setEnd(ByteString.copyFrom(new byte[] {StoredKey.SQL, 0, 0, 1, 1}))
                    .setReadUntil(DROPPED))
            .build());
  }

  @Test
  void theyStayWhileTheyCanBeRead() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      assertThat(shard.write(1, drop()).failure()).isInstanceOf(Failure.OutOfRange.class);
    }
  }

  @Test
  void aLaterLeaderThatHasCollectedLessRefusesToReadWhatIsGone() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.replica(1).store().gc().collectGarbage(DROPPED + 1, 0);
      var _ = shard.write(1, drop()).body();

      shard.lead(2);

      assertThat(shard.read(2, getAt("a", DROPPED)).failure())
          .isInstanceOf(Failure.OutOfRange.class);
      var _ = shard.read(2, getAt("a", DROPPED + 1)).body();
    }
  }
}
