package io.halcyon.node.replica.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.protobuf.ByteString;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.node.testing.Transactions;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.ShardSizeRequest;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A colocation group counts whole at the shard that owns its token, and nowhere else.
class StoreSizeTest {
  private static final ShardId CHILD = new ShardId(2);
  private static final RingRecord HALVED =
      TestShard.ring(TestShard.SHARD, CHILD).toBuilder().setEpoch(2).build();
  private static final int STAYS = groupOf(TestShard.SHARD);
  private static final int LEAVES = groupOf(CHILD);
  private static final int ROW_BYTES = 10_000;

  private final RandomGenerator random = Randomness.seeded(1);
  private TestShard shard;

  private static int groupOf(ShardId owner) {
    return IntStream.range(0, ColocationGroups.COUNT)
        .filter(
            group -> RingCodec.parse(HALVED).ownerOf(ColocationGroups.token(group)).equals(owner))
        .findFirst()
        .orElseThrow();
  }

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    shard = TestShard.led(directory, 1);
    insert(STAYS, 20);
    insert(LEAVES, 80);
  }

  @AfterEach
  void close() {
    shard.close();
  }

  private void insert(int group, int rows) {
    for (int row = 0; row < rows; row++) {
      byte[] key =
          ByteBuffer.allocate(15).put(prefix(group)).putShort((short) 1).putInt(row).array();
      byte[] value = new byte[ROW_BYTES];
      random.nextBytes(value);
      Write write = new Write(new Key(key), new Value(value, 0), Write.BLIND);
      var _ =
          shard
              .transact(1, Transactions.commitOnePhase(Transactions.txn("a"), write))
              .as(Response.Ended.class);
    }
  }

  private static byte[] prefix(int group) {
    return ByteBuffer.allocate(5)
        .put(StoredKey.SQL)
        .putInt(StoredKey.firstColocatedStorageId(group))
        .array();
  }

  private StoreSize size() {
    return shard.replica(1).tokenOwnership().size(true);
  }

  private long tableBytes(int group) {
    var request = ShardSizeRequest.newBuilder().addPrefixes(ByteString.copyFrom(prefix(group)));
    return shard
        .read(1, Requests.readCall(Call.newBuilder().setShardSize(request).build()))
        .result()
        .getShardSize();
  }

  @Test
  void groupsAreMeasuredInMemtablesToo() {
    assertThat(size().ownedBytes()).isZero();
    assertThat(size().colocatedBytes()).containsOnlyKeys(STAYS, LEAVES);
    assertThat(size().colocatedBytes().get(STAYS)).isCloseTo(20L * ROW_BYTES, withinPercentage(20));
  }

  @Test
  void afterASplitAGroupCountsWholeOrNotAtAll() {
    shard.node(1).store().flush();
    var _ =
        shard.call(() -> {
          shard.replica(1).tokenOwnership().split(HALVED, CHILD);
          return true;
        });
    shard.settle();

    assertOnlyOneGroupCounts();
  }

  @Test
  void aGroupThatHasMovedAwayNoLongerCounts() {
    shard.node(1).store().flush();
    var _ = shard.call(() -> shard.replica(1).tokenOwnership().adoptRing(HALVED));
    shard.settle();

    assertOnlyOneGroupCounts();
  }

  private void assertOnlyOneGroupCounts() {
    assertThat(size().bytes()).isGreaterThan(100L * ROW_BYTES);
    assertThat(size().ownedBytes()).isCloseTo(20L * ROW_BYTES, withinPercentage(20));
    assertThat(size().colocatedBytes()).containsOnlyKeys(STAYS);
    assertThat(tableBytes(STAYS)).isCloseTo(20L * ROW_BYTES, withinPercentage(20));
    assertThat(tableBytes(LEAVES)).isZero();
  }
}
