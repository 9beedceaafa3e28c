package io.halcyon.core.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.memory.MemoryPool;
import org.junit.jupiter.api.Test;

class ReplayLogTest {
  private final MemoryPool pool = new MemoryPool(256 << 10);
  private final ReplayLog<String> log = new ReplayLog<>(200 << 10, pool);

  @Test
  void aReplayAdvancesOnlyOverEqualResults() {
    log.append("first", 1);
    log.append("second", 2);
    ReplayLog.Replay<String> replay = log.replay();

    assertThat(replay.pending()).isEqualTo("first");
    assertThat(replay.confirm(1)).isTrue();
    assertThat(replay.confirm(1)).isFalse();
    assertThat(replay.pending()).isEqualTo("second");
    assertThat(replay.confirm(2)).isTrue();
    assertThat(replay.pending()).isNull();
    assertThat(log.replay().pending()).isEqualTo("first");
  }

  @Test
  void aLogBeyondItsLimitIsDiscardedUntilTheTransactionEnds() {
    log.append("first", 1);
    assertThat(log.reserve(150 << 10)).isTrue();
    assertThat(pool.bytes()).isEqualTo(128 << 10);

    assertThat(log.reserve(100 << 10)).isFalse();
    log.append("second", 2);
    log.discard("a later reason");
    assertThat(log.obstacle()).isEqualTo("its statements take more than 204800 bytes");
    assertThat(pool.bytes()).isZero();
    assertThatThrownBy(log::replay).isInstanceOf(IllegalStateException.class);

    log.clear();
    assertThat(log.obstacle()).isNull();
    assertThat(log.replay().pending()).isNull();
  }

  @Test
  void aFullPoolStopsOnlyLargeTransactions() {
    pool.forceReserve(pool.bytesMax());

    assertThat(log.reserve(30 << 10)).isTrue();
    assertThat(log.reserve(30 << 10)).isFalse();
    assertThat(log.obstacle()).contains("no memory");
  }

  @Test
  void aReplayInProgressOutlastsTheDiscardOfItsLog() {
    log.append("first", 1);
    log.append("second", 2);
    ReplayLog.Replay<String> replay = log.replay();
    assertThat(replay.confirm(1)).isTrue();

    log.discard("it grew");
    assertThat(replay.pending()).isEqualTo("second");
  }
}
