package io.halcyon.node.replica.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;
import io.halcyon.proto.internal.v1.ShardFragmentResponse;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.fragment.MultiRangeFragment;
import io.halcyon.sql.fragment.SampleRequest;
import io.halcyon.sql.type.Types;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which pages a node with two cores answers with subranges.
class ScanDividerTest {
  private static final int KEYS = 3 * ScanDivider.SUBRANGE_KEYS_MIN;

  private static TestShard shard;
  private static long readAt;

  @BeforeAll
  static void load(@TempDir Path directory) throws IOException {
    shard = TestShard.led(directory, 1);
    String[] keys = IntStream.range(0, KEYS).mapToObj(ScanDividerTest::name).toArray(String[]::new);
    assertThat(shard.write(1, Requests.ingest(false, "v", keys)).succeeded()).isTrue();
    readAt = shard.write(1, Requests.put("a", "1")).timestamp();
    // Fills the scan cache.
    assertThat(ask(whole().setDivisible(false)).getRowsRead()).isEqualTo(KEYS);
  }

  @AfterAll
  static void close() {
    shard.close();
  }

  private static String name(int number) {
    return "k" + (100_000 + number);
  }

  /// Returns a fragment that reads no column, so its entries may be any.
  private static byte[] fragment(int enough) {
    var column =
        new ColumnDescriptor(
            1, "id", Types.INT4, -1, true, null, ColumnDescriptor.Generated.NO, false, null, null);
    var index =
        new IndexDescriptor(
            2,
            IndexDescriptor.PRIMARY,
            "t_pkey",
            true,
            true,
            false,
            List.of(new IndexDescriptor.Part(1, null, 0, false, false)),
            List.of(),
            null,
            0,
            1,
            IndexDescriptor.State.PUBLIC,
            null);
    var table = new TableDescriptor(1, 1, "t", List.of(column)).withIndexes(List.of(index), 2);
    return new Fragment(table, IndexDescriptor.PRIMARY, List.of(), List.of(), null, null, enough)
        .toBytes();
  }

  private static ShardFragmentRequest.Builder whole() {
    return with(fragment(Integer.MAX_VALUE));
  }

  private static ShardFragmentRequest.Builder with(byte[] fragment) {
    return ShardFragmentRequest.newBuilder()
        .setStart(Requests.stored("k"))
        .setEnd(Requests.stored("l"))
        .setReadTimestamp(readAt)
        .setDivisible(true)
        .setFragment(ByteString.copyFrom(fragment));
  }

  private static ShardFragmentResponse ask(ShardFragmentRequest.Builder request) {
    Answer answer =
        shard.read(1, Requests.readCall(Call.newBuilder().setShardFragment(request).build()));
    return answer.result().getShardFragment();
  }

  @Test
  void aLongRangeIsDividedAmongTheCoresAndItsSubrangesHaveAllRows() {
    ShardFragmentResponse division = ask(whole());

    assertThat(division.getRowsRead()).isZero();
    assertThat(division.getParallelism()).isEqualTo(2);
    assertThat(division.getResume().isEmpty()).isTrue();
    assertThat(division.getBoundariesCount()).isOne();
    assertThat(ask(whole().setEnd(division.getBoundaries(0))).getRowsRead()).isEqualTo(KEYS / 2);
    assertThat(ask(whole().setStart(division.getBoundaries(0))).getRowsRead()).isEqualTo(KEYS / 2);
  }

  @Test
  void limitsSamplesAndListsOfRangesAreEvaluatedAtOnce() {
    var few = new KeyRange(Requests.key(name(5)), Requests.key(name(12)), null);
    byte[] ofRanges = new MultiRangeFragment(List.of(few), fragment(Integer.MAX_VALUE)).toBytes();

    assertThat(ask(with(fragment(10))).getRowsRead()).isEqualTo(10);
    assertThat(ask(with(new SampleRequest(1, 1, 0).toBytes())).getRowsRead()).isPositive();
    assertThat(ask(with(ofRanges)).getRowsRead()).isEqualTo(7);
  }

  @Test
  void aMalformedFragmentIsReported() {
    assertThat(ask(with(new byte[] {99})).hasFailure()).isTrue();
  }

  @Test
  void aBusyNodeDividesNothing() {
    shard
        .node(1)
        .scanThreads()
        .evaluate(() -> assertThat(ask(whole()).getRowsRead()).isEqualTo(KEYS));
  }

  @Test
  void aNodeThatLacksCpuHasNoIdleCores() {
    PhysicalClock slowed =
        new PhysicalClock() {
          @Override
          public long millis() {
            return 0;
          }

          @Override
          public long monotonicNanos() {
            return 0;
          }

          @Override
          public int slowdown() {
            return 2;
          }
        };

    assertThat(new ScanThreads(8, slowed).idle()).isZero();
  }
}
