package io.halcyon.router.dispatch;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.VirtualLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteWindowTest {
  private static final int MIB = 1 << 20;

  private final VirtualLoop loop = new VirtualLoop();
  private final WriteWindow window = new WriteWindow(loop, loop, Duration.ofMillis(500));
  private final Deque<WriteWindow.Permit> underWay = new ArrayDeque<>();
  private final List<String> heard = new ArrayList<>();
  private boolean leads = true;

  private class Named implements WriteWindow.Write {
    private final String name;

    Named(String name) {
      this.name = name;
    }

    @Override
    public boolean isStillForNode() {
      return leads;
    }

    @Override
    public void send(WriteWindow.Permit permit) {
      underWay.add(permit);
      heard.add(name);
    }

    @Override
    public void reroute() {
      heard.add(name + " elsewhere");
    }

    @Override
    public void failTooLate(Duration usual) {
      heard.add(name + " too late");
    }
  }

  private long in(long millis) {
    return loop.monotonicNanos() + MILLISECONDS.toNanos(millis);
  }

  private void write(String name, int bytes, long millis) {
    var _ = window.sendOrQueue(new Named(name), bytes, in(millis));
  }

  @Test
  void theNearestDeadlineGoesFirstAndOneAlwaysFits() {
    write("huge", 2 * WriteWindow.INITIAL_BYTES, 10_000);
    write("patient", WriteWindow.INITIAL_BYTES, 60_000);
    write("urgent", WriteWindow.INITIAL_BYTES, 3_000);
    loop.pass(10);
    assertThat(heard).containsExactly("huge");

    underWay.remove().release();
    loop.pass(10);
    assertThat(heard).containsExactly("huge", "urgent");
  }

  @Test
  void whatCouldNotBeAnsweredInTimeIsNotSent() {
    write("first", WriteWindow.INITIAL_BYTES, 10_000);
    write("second", MIB, 3_000);
    loop.pass(2_900);
    assertThat(heard).containsExactly("first", "second too late");
    assertThat(window.backlog()).isZero();
  }

  @Test
  void thoseWhoWaitTurnAwayFromANodeThatLeadsNoMore() {
    write("first", WriteWindow.INITIAL_BYTES, 10_000);
    write("second", MIB, 10_000);
    loop.pass(10);
    leads = false;
    underWay.remove().releaseCongested();
    loop.pass(0);
    assertThat(heard).containsExactly("first", "second elsewhere");
  }

  @Test
  void writesThatAreShedTogetherHalveItOnce() {
    for (int i = 0; i < 20; i++) {
      write("some", MIB, 10_000);
    }
    assertThat(underWay).hasSize(4);
    List<WriteWindow.Permit> shed = List.copyOf(underWay);
    underWay.clear();
    shed.forEach(WriteWindow.Permit::releaseCongested);
    loop.pass(0);
    assertThat(underWay).hasSize(2);
  }

  /// Models a node that executes writes serially, including those whose callers have timed out.
  @ParameterizedTest
  @ValueSource(ints = {2, 20, 200})
  void atFiveTimesItsCapacityANodeStillDoesMostOfItInTime(int millisEach) {
    long roundTrip = MILLISECONDS.toNanos(30);
    long[] busyUntil = {in(0)};
    int[] inTime = {0};
    int rounds = 60_000 / millisEach;
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < 5; i++) {
        long deadline = in(2_000);
        Named write =
            new Named("") {
              @Override
              public void send(WriteWindow.Permit permit) {
                busyUntil[0] = Math.max(busyUntil[0], in(0)) + MILLISECONDS.toNanos(millisEach);
                Runnable answer =
                    () -> {
                      inTime[0] += in(0) <= deadline ? 1 : 0;
                      permit.releaseCompleted();
                    };
                LoopTimer.after(loop, busyUntil[0] + roundTrip - in(0), answer);
              }
            };
        var _ = window.sendOrQueue(write, MIB, deadline);
      }
      loop.pass(millisEach);
    }
    assertThat(inTime[0]).isGreaterThan(rounds * 9 / 10);
  }
}
