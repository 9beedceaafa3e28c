package io.halcyon.node.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.node.replica.ReplicaConfig;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BacklogTest {
  private static final int FULL = ReplicaConfig.DEFAULT.entryBytesMax();
  private final MemoryPool node = new MemoryPool(8L * FULL);
  private final Backlog backlog = new Backlog(new ShardId(1), ReplicaConfig.DEFAULT, node);

  @BeforeEach
  void entriesTakeAThousandNanoseconds() {
    IntStream.range(0, 50).forEach(_ -> backlog.recordLatency(1_000));
  }

  @Test
  void aWriteThatWouldComeTooLateIsRefusedAndAPatientOneIsNot() {
    assertThat(backlog.admit(3 * FULL, () -> Long.MAX_VALUE)).isNull();
    assertThat(backlog.admit(1, () -> 4_000)).isInstanceOf(Failure.Overloaded.class);
    assertThat(backlog.admit(1, () -> 6_000)).isNull();
    assertThat(backlog.ops()).isEqualTo(2);
  }

  @Test
  void shardsShareTheNodesLimitButNoneIsShutOut() {
    var other = new Backlog(new ShardId(2), ReplicaConfig.DEFAULT, node);
    assertThat(other.admit(8 * FULL, () -> Long.MAX_VALUE)).isNull();

    assertThat(backlog.admit(FULL, () -> Long.MAX_VALUE)).isNull();
    assertThat(backlog.admit(FULL, () -> Long.MAX_VALUE)).isInstanceOf(Failure.Overloaded.class);
    other.release(8 * FULL);
    assertThat(backlog.admit(FULL, () -> Long.MAX_VALUE)).isNull();
    assertThat(node.bytes()).isEqualTo(2L * FULL);
  }

  @Test
  void theNextEntryIsFilledHoweverSlowTheLastOnesWere() {
    assertThat(backlog.admit(FULL - 1, () -> 1)).isNull();
    assertThat(backlog.admit(1, () -> 1)).isNull();
  }
}
