package io.halcyon.rpc.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.testing.VirtualLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MessageMemoryPoolTest {
  private static final long BYTES = 100_000;

  private final VirtualLoop loop = new VirtualLoop();
  private final MessageMemoryPool pool = new MessageMemoryPool(BYTES, loop, loop);
  private final List<String> heard = new ArrayList<>();

  private MessageReservation holding(long bytes) {
    MessageReservation reservation = pool.newReservation();
    reservation.forceReserve(bytes);
    return reservation;
  }

  private MessageReservation waiting(MessageReservation reservation, String name, long bytes) {
    assertThat(reservation.tryReserve(bytes)).isFalse();
    reservation.reserveAsync(
        bytes, minuteFromNow(), () -> heard.add(name), () -> heard.add(name + " refused"));
    return reservation;
  }

  private long minuteFromNow() {
    return loop.monotonicNanos() + TimeUnit.MINUTES.toNanos(1);
  }

  @Test
  void newcomersGetTheirTurnInTheOrderOfComing() {
    MessageReservation first = holding(50_000);
    final MessageReservation second = waiting(pool.newReservation(), "second", 60_000);
    waiting(pool.newReservation(), "third", 1_000);

    first.close();
    loop.pass(0);
    assertThat(heard).containsExactly("second");

    second.close();
    loop.pass(0);
    assertThat(heard).containsExactly("second", "third");
    assertThat(pool.bytes()).isEqualTo(1_000);
  }

  @Test
  void theTenantThatHoldsLeastGoesFirstByDatabaseThenByRole() {
    MessageReservation first = pool.newReservation(new Tenant(1, 1));
    first.forceReserve(40_000);
    pool.newReservation(new Tenant(1, 1)).forceReserve(20_000);
    waiting(pool.newReservation(new Tenant(1, 1)), "heavy", 15_000);
    waiting(pool.newReservation(new Tenant(1, 2)), "other role", 15_000);
    waiting(pool.newReservation(new Tenant(2, 3)), "other database", 15_000);

    first.close();
    loop.pass(0);

    assertThat(heard).containsExactly("other database", "other role");
  }

  @Test
  void whoAsksForLittleDoesNotQueueBehindLargeOnes() {
    holding(90_000);
    waiting(pool.newReservation(), "large", 5_000);

    assertThat(pool.newReservation().tryReserve(300)).isTrue();
  }

  @Test
  void ofHoldersWhoAllWantMoreOneAtATimeGoesOn() {
    MessageReservation one = holding(40_000);
    MessageReservation other = holding(40_000);

    assertThat(one.tryReserve(500_000)).isTrue();
    waiting(other, "other", 500_000);
    assertThat(one.tryReserve(1_000)).isTrue();
    one.reserveAsync(
        1_000, minuteFromNow(), () -> heard.add("one"), () -> heard.add("one refused"));

    one.close();
    loop.pass(0);
    assertThat(heard).containsExactly("one", "other");
  }

  @Test
  void oneWhomHoldersWaitForPassesTheNewcomers() {
    holding(60_000);
    waiting(pool.newReservation(), "newcomer", 5_000);
    MessageReservation locker = pool.newReservation();

    locker.markAwaited();

    assertThat(locker.tryReserve(5_000)).isTrue();
  }

  @Test
  void whoStallsAndIsGivenEverMoreIsEvicted() {
    MessageReservation deaf = holding(1);
    deaf.markStalled(() -> heard.add("evicted"));
    loop.pass(10_000);

    deaf.forceReserve(BYTES);
    loop.pass(1_000);

    assertThat(heard).containsExactly("evicted");
  }

  @Test
  void whatIsHeldIsUsedAgainWithoutWaiting() {
    MessageReservation reader = holding(10_000);
    assertThat(holding(10_000).tryReserve(BYTES)).isTrue();

    assertThat(reader.tryReserve(1)).isFalse();
    reader.markUnused();
    assertThat(reader.tryReserve(10_000)).isTrue();
  }

  @Test
  void aWaitEndsWithItsTimeOrItsShareAndLeavesNothingHeld() {
    final MessageReservation holder = holding(BYTES);
    waiting(pool.newReservation(), "patient", 5_000);
    MessageReservation closed = waiting(pool.newReservation(), "closed", 5_000);

    closed.close();
    closed.forceReserve(7);
    loop.pass(59_000);
    assertThat(heard).containsExactly("closed refused");
    loop.pass(2_000);
    assertThat(heard).containsExactly("closed refused", "patient refused");

    holder.close();
    assertThat(pool.bytes()).isZero();
    assertThat(loop.waiting()).isZero();
  }

  @Test
  void anOfferIsTakenIfItFitsOrIsAlone() {
    assertThat(pool.newReservation().tryReserveUnqueued(2 * BYTES)).isTrue();
    assertThat(pool.newReservation().tryReserveUnqueued(1)).isFalse();
  }

  @Test
  void theStalledAreEvictedOnlyWhenOthersLackRoomAndTheLargestFirst() {
    holding(20_000).markStalled(() -> heard.add("small evicted"));
    MessageReservation large = holding(40_000);
    large.markStalled(() -> {
      heard.add("large evicted");
      large.close();
    });
    MessageReservation moving = holding(25_000);
    moving.markStalled(() -> heard.add("moving evicted"));
    loop.pass(3_600_000);
    assertThat(heard).isEmpty();

    moving.markProgress();
    waiting(pool.newReservation(), "newcomer", 5_000);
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
    assertThat(pool.bytes()).isZero();
  }

  /// Takes a few times, and holds what it has meanwhile.
  private final class Request {
    private static final int STEPS_MAX = 5;
    private static final int STEP_BYTES_MAX = 20_000;

    private final RandomGenerator random;
    private final MessageReservation reservation = pool.newReservation();
    private int steps;

    Request(RandomGenerator random) {
      this.random = random;
      this.steps = 1 + random.nextInt(STEPS_MAX);
    }

    void step() {
      if (steps-- == 0) {
        reservation.close();
        heard.add("done");
        return;
      }
      switch (random.nextInt(4)) {
        case 0 -> reservation.markUnused();
        case 1 -> reservation.shrinkTo(random.nextInt(STEP_BYTES_MAX));
        default -> {}
      }
      long bytes = 1L + random.nextInt(random.nextBoolean() ? 300 : STEP_BYTES_MAX);
      if (reservation.tryReserve(bytes)) {
        taken();
      } else {
        reservation.reserveAsync(bytes, minuteFromNow(), this::taken, () -> heard.add("refused"));
      }
    }

    private void taken() {
      assertThat(pool.bytes()).isLessThanOrEqualTo(BYTES + STEPS_MAX * STEP_BYTES_MAX);
      var _ = loop.schedule(this::step, random.nextInt(20), TimeUnit.MILLISECONDS);
    }
  }
}
