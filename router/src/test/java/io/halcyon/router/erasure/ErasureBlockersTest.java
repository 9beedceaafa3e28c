package io.halcyon.router.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.internal.v1.OldReaders;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.v1.HistoryHold;
import io.halcyon.router.peers.PeerRouters;
import java.util.List;
import org.junit.jupiter.api.Test;

class ErasureBlockersTest {
  private static final long HORIZON = HlcTimestamp.packMillis(1_000);

  private static HistoryHold hold(long router, long timestamp) {
    return HistoryHold.newBuilder()
        .setId(router)
        .setHolder("r" + router)
        .setTimestamp(timestamp)
        .build();
  }

  private static RouterAnswer answer(long router, OldReaders.Reader.Builder... readers) {
    var all = OldReaders.newBuilder().setRouter(router);
    List.of(readers).forEach(all::addReaders);
    return RouterAnswer.newBuilder().setOldReaders(all).build();
  }

  private static OldReaders.Reader.Builder reader(String name) {
    return OldReaders.Reader.newBuilder().setName(name);
  }

  @Test
  void everyOlderHoldIsAnObstacleAndItsOlderReadersAreNamed() {
    List<RouterAnswer> answers =
        List.of(
            answer(
                1,
                reader("a backup").setTimestamp(HORIZON - 1),
                reader("a feed").setTimestamp(HORIZON),
                reader("transaction 7").setRequestMillis(999)),
            answer(2));
    ErasureBlockers blockers =
        new ErasureBlockers((_, _) -> new PeerRouters.Responses(answers, List.of("r3")));

    assertThat(
            blockers.ofHistory(
                List.of(hold(1, 5), hold(2, 5), hold(3, 5), hold(4, HORIZON)), HORIZON))
        .satisfiesExactly(
            text -> assertThat(text).startsWith("router r1 holds older history for a backup"),
            text -> assertThat(text).startsWith("router r1 holds older history for transaction 7"),
            text -> assertThat(text).contains("router r2", "a reader that has ended"),
            text -> assertThat(text).contains("router r3", "has stopped or is too old"));
  }
}
