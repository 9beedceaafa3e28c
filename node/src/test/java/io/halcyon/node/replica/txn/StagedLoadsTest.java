package io.halcyon.node.replica.txn;

import static io.halcyon.node.testing.Requests.get;
import static io.halcyon.node.testing.Requests.getAt;
import static io.halcyon.node.testing.Requests.ingest;
import static io.halcyon.node.testing.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.raftstorage.entry.Ingestion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StagedLoadsTest {
  private static final String VALUE = "v".repeat(10_000);

  @TempDir Path directory;
  private TestShard shard;
  private long loggedBytes;
  private int ingestions;

  @BeforeEach
  void start() throws IOException {
    shard = TestShard.led(directory, 3);
    shard
        .node(3)
        .onApplied(entry -> {
          loggedBytes += entry.buffer().length;
          ingestions += Ingestion.of(entry) == null ? 0 : 1;
        });
  }

  @AfterEach
  void stop() {
    shard.close();
  }

  private static long timestamp(Answer load) {
    return load.result().getBatch().getTimestamp();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theDataBypassesTheLogAndARetryHasNoEffect(boolean visible) {
    OpRequest load = ingest(visible, VALUE, "b", "a");
    long at = timestamp(shard.write(1, load));
    shard.lead(2);

    assertThat(timestamp(shard.write(2, load))).isEqualTo(at);
    assertThat(shard.read(2, getAt("a", at)).value()).isEqualTo(VALUE);
    assertThat(shard.read(2, getAt("a", at - 1)).value()).isNull();
    assertThat(ingestions).isEqualTo(1);
    assertThat(loggedBytes).isLessThan(1_000);
  }

  @Test
  void otherWritesOvertakeALoadButItsKeysWait() {
    CompletableFuture<Void> majority = shard.node(1).holdStaging();
    Answer load = shard.write(1, ingest(true, VALUE, "a", "c"));
    Answer read = shard.read(1, get("a"));
    Answer overwrite = shard.write(1, put("c", "later"));
    assertThat(shard.write(1, put("b", "beside")).succeeded()).isTrue();
    assertThat(List.of(load, read, overwrite)).noneMatch(Answer::answered);

    majority.complete(null);
    shard.settle();
    assertThat(read.value()).isEqualTo(VALUE);
    assertThat(overwrite.timestamp()).isGreaterThan(timestamp(load));
    assertThat(shard.read(1, get("c")).value()).isEqualTo("later");
  }

  @Test
  void theTimestampOfAHeldLoadIsNotResolved() {
    CompletableFuture<Void> majority = shard.node(1).holdStaging();
    Answer load = shard.write(1, ingest(false, VALUE, "a"));
    long resolved = 0;
    for (int i = 0; i < 10; i++) {
      shard.elapse(200);
      resolved = shard.replica(1).resolvedTimestamp();
    }
    majority.complete(null);
    shard.settle();
    assertThat(resolved).isEqualTo(timestamp(load) - 1);
  }

  @Test
  void aLoadOverExistingKeysKeepsTheirHistory() {
    long before = shard.write(1, put("b", "old")).timestamp();
    assertThat(shard.write(1, ingest(true, VALUE, "a", "b")).succeeded()).isTrue();
    assertThat(shard.read(1, getAt("b", before)).value()).isEqualTo("old");
    assertThat(shard.read(1, get("b")).value()).isEqualTo(VALUE);
  }

  @Test
  void aLoadThatCannotBeStagedGoesThroughTheLog() {
    shard.node(1).holdStaging().completeExceptionally(new IOException("No space left on device"));
    assertThat(shard.write(1, ingest(false, VALUE, "a")).succeeded()).isTrue();
    assertThat(shard.read(1, get("a")).value()).isEqualTo(VALUE);
    assertThat(ingestions).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHeldLoadDoesNotOutliveItsLeaderOrItsOwnership(boolean tokensLeave) {
    CompletableFuture<Void> majority = shard.node(1).holdStaging();
    Answer load = shard.write(1, ingest(true, VALUE, "a"));
    if (tokensLeave) {
      shard.own(1, TestShard.ring(new ShardId(2)).toBuilder().setEpoch(2).build());
    } else {
      shard.lead(2);
      shard.lead(1);
    }
    majority.complete(null);
    shard.settle();

    assertThat(load.failure()).isInstanceOf(Failure.Ambiguous.class);
    assertThat(shard.node(1).store().newest(Requests.key("a"))).isNull();
  }
}
