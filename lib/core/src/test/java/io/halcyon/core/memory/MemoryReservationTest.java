package io.halcyon.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryReservationTest {
  private final MemoryPool pool = new MemoryPool(100);
  private final MemoryReservation reservation = pool.newReservation();
  private final MemoryReservation other = pool.newReservation();

  @Test
  void releasesExactlyWhatItHolds() {
    other.forceGrow(30);
    assertThat(reservation.tryGrow(50)).isTrue();
    assertThat(reservation.tryGrow(21)).isFalse();
    reservation.shrink(10);
    assertThat(reservation.bytes()).isEqualTo(40);
    assertThat(pool.bytes()).isEqualTo(70);

    reservation.releaseAll();
    reservation.releaseAll();

    assertThat(reservation.bytes()).isZero();
    assertThat(pool.bytes()).isEqualTo(30);
  }

  @Test
  void growsToItsGuaranteeInAFullPoolButNoFurther() {
    other.forceResize(100);

    assertThat(reservation.tryResize(10, 10)).isTrue();
    assertThat(reservation.tryResize(11, 10)).isFalse();

    assertThat(reservation.bytes()).isEqualTo(10);
    assertThat(pool.bytes()).isEqualTo(110);
  }

  @Test
  void shrinksWhileThePoolIsExceeded() {
    reservation.forceResize(300);

    assertThat(reservation.tryResize(200, 0)).isTrue();

    assertThat(pool.bytes()).isEqualTo(200);
  }
}
