package io.halcyon.node.rebalance;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.id.ShardId;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RecordWritesTest {
  private final RecordWrites writes = new RecordWrites(new ShardId(1));

  @Test
  void theFourthPageWaitsForTheFirst() {
    writes.add(completedFuture(false));
    writes.add(new CompletableFuture<>());
    writes.add(new CompletableFuture<>());

    assertThatThrownBy(() -> writes.add(new CompletableFuture<>()))
        .hasMessageContaining("s1 does not take these records");
  }

  @Test
  void aLaterSuccessDoesNotHideARefusedPage() {
    writes.add(completedFuture(true));
    writes.add(completedFuture(false));
    writes.add(completedFuture(true));

    assertThatThrownBy(writes::awaitAll).hasMessageContaining("s1 does not take these records");
  }
}
