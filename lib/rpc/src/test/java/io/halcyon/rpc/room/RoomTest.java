package io.halcyon.rpc.room;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.VirtualLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RoomTest {
  private static final long BYTES = 100_000;

  private final VirtualLoop loop = new VirtualLoop();
  private final Room room = new Room(BYTES, loop, loop);
  private final List<String> heard = new ArrayList<>();

  private Share holding(long bytes) {
    Share share = room.share();
    share.add(bytes);
    return share;
  }

  private Share waiting(Share share, String name, long bytes) {
    assertThat(share.take(bytes)).isFalse();
    share.await(bytes, minuteFromNow(), () -> heard.add(name), () -> heard.add(name + " refused"));
    return share;
  }

  private long minuteFromNow() {
    return loop.monotonicNanos() + TimeUnit.MINUTES.toNanos(1);
  }

  @Test
  void newcomersGetTheirTurnInTheOrderOfComing() {
    Share first = holding(50_000);
    final Share second = waiting(room.share(), "second", 60_000);
    waiting(room.share(), "third", 1_000);

    first.close();
    loop.pass(0);
    assertThat(heard).containsExactly("second");

    second.close();
    loop.pass(0);
    assertThat(heard).containsExactly("second", "third");
    assertThat(room.bytes()).isEqualTo(1_000);
  }

  @Test
  void whoAsksForLittleDoesNotQueueBehindLargeOnes() {
    holding(90_000);
    waiting(room.share(), "large", 5_000);

    assertThat(room.share().take(300)).isTrue();
  }

  @Test
  void ofHoldersWhoAllWantMoreOneAtATimeGoesOn() {
    Share one = holding(40_000);
    Share other = holding(40_000);

    assertThat(one.take(500_000)).isTrue();
    waiting(other, "other", 500_000);
    assertThat(one.take(1_000)).isTrue();
    one.await(1_000, minuteFromNow(), () -> heard.add("one"), () -> heard.add("one refused"));

    one.close();
    loop.pass(0);
    assertThat(heard).containsExactly("one", "other");
  }

  @Test
  void oneWhomHoldersWaitForPassesTheNewcomers() {
    holding(60_000);
    waiting(room.share(), "newcomer", 5_000);
    Share locker = room.share();

    locker.awaited();

    assertThat(locker.take(5_000)).isTrue();
  }

  @Test
  void whoStallsAndIsGivenEverMoreIsEvicted() {
    Share deaf = holding(1);
    deaf.stalled(() -> heard.add("evicted"));
    loop.pass(10_000);

    deaf.add(BYTES);
    loop.pass(1_000);

    assertThat(heard).containsExactly("evicted");
  }

  @Test
  void whatIsHeldIsUsedAgainWithoutWaiting() {
    Share reader = holding(10_000);
    assertThat(holding(10_000).take(BYTES)).isTrue();

    assertThat(reader.take(1)).isFalse();
    reader.reuse();
    assertThat(reader.take(10_000)).isTrue();
  }

  @Test
  void aWaitEndsWithItsTimeOrItsShareAndLeavesNothingHeld() {
    final Share holder = holding(BYTES);
    waiting(room.share(), "patient", 5_000);
    Share closed = waiting(room.share(), "closed", 5_000);

    closed.close();
    closed.add(7);
    loop.pass(59_000);
    assertThat(heard).containsExactly("closed refused");
    loop.pass(2_000);
    assertThat(heard).containsExactly("closed refused", "patient refused");

    holder.close();
    assertThat(room.bytes()).isZero();
    assertThat(loop.waiting()).isZero();
  }

  @Test
  void anOfferIsTakenIfItFitsOrIsAlone() {
    assertThat(room.share().offer(2 * BYTES)).isTrue();
    assertThat(room.share().offer(1)).isFalse();
  }

  @Test
  void theStalledAreEvictedOnlyWhenOthersLackRoomAndTheLargestFirst() {
    holding(20_000).stalled(() -> heard.add("small evicted"));
    Share large = holding(40_000);
    large.stalled(() -> {
      heard.add("large evicted");
      large.close();
    });
    Share moving = holding(25_000);
    moving.stalled(() -> heard.add("moving evicted"));
    loop.pass(3_600_000);
    assertThat(heard).isEmpty();

    moving.moved();
    waiting(room.share(), "newcomer", 5_000);
    loop.pass(10_000);

    assertThat(heard).containsExactly("large evicted", "newcomer");
  }

  static LongStream seeds() {
    return LongStream.range(0, 50);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allComeToAnEndWithinTheBoundWhateverTheyTake(long seed) {
    RandomGenerator random = Randomness.seeded(seed);
    for (int i = 0; i < 100; i++) {
      Request request = new Request(random);
      var _ = loop.schedule(request::step, random.nextInt(200), TimeUnit.MILLISECONDS);
    }

    loop.runUntil(() -> heard.size() == 100);

    assertThat(heard).containsOnly("done");
    assertThat(room.bytes()).isZero();
  }

  /// Takes a few times, and holds what it has meanwhile.
  private final class Request {
    private static final int STEPS_MAX = 5;
    private static final int STEP_BYTES_MAX = 20_000;

    private final RandomGenerator random;
    private final Share share = room.share();
    private int steps;

    Request(RandomGenerator random) {
      this.random = random;
      this.steps = 1 + random.nextInt(STEPS_MAX);
    }

    void step() {
      if (steps-- == 0) {
        share.close();
        heard.add("done");
        return;
      }
      switch (random.nextInt(4)) {
        case 0 -> share.reuse();
        case 1 -> share.keep(random.nextInt(STEP_BYTES_MAX));
        default -> {}
      }
      long bytes = 1L + random.nextInt(random.nextBoolean() ? 300 : STEP_BYTES_MAX);
      if (share.take(bytes)) {
        taken();
      } else {
        share.await(bytes, minuteFromNow(), this::taken, () -> heard.add("refused"));
      }
    }

    private void taken() {
      assertThat(room.bytes()).isLessThanOrEqualTo(BYTES + STEPS_MAX * STEP_BYTES_MAX);
      var _ = loop.schedule(this::step, random.nextInt(20), TimeUnit.MILLISECONDS);
    }
  }
}
