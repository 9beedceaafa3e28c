package io.halcyon.node.floor;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.HlcBound;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.txn.floor.Floor;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeadStartTest {
  private static final Incarnation SLOW = new Incarnation(new NodeId(2), 1);

  private final FakeClock time = new FakeClock();
  private final HlcClock slowClock = new HlcClock(time, ClockConfig.DEFAULT, HlcBound.NONE);
  private final AtomicBoolean leads = new AtomicBoolean();
  private final HeadStart headStart = new HeadStart(slowClock, leads::get);
  private final HlcClock clock = new HlcClock(time, ClockConfig.DEFAULT, HlcBound.NONE);
  private final Floor floor = new Floor(new Incarnation(new NodeId(1), 1));
  private final FloorKeeper keeper = new FloorKeeper(floor, clock, (_, _) -> {});

  @BeforeEach
  void theSlowNodeHasToldOfItsHeadStart() {
    floor.join(SLOW, 0);
    headStart.slow(true);
    assertThat(headStart.renew()).isTrue();
    keeper.heardAhead(SLOW.node(), slowClock.peek());
  }

  @Test
  void nobodyWaitsForTheSlowNodeWhileItsHeadStartLasts() {
    time.advance(Duration.ofMillis(200));
    clock.merge(headStart.readingToFollow());
    assertThat(keeper.passed(clock.now())).isTrue();
    time.advance(Duration.ofMillis(100));
    assertThat(keeper.passed(clock.now())).isFalse();
  }

  @Test
  void c2WhatWasShownMeanwhileIsInItsPastThoughItHasHeardNothing() {
    clock.merge(HlcTimestamp.packMillis(time.millis() + 200));
    long shown = clock.now();
    assertThat(keeper.passed(shown)).isTrue();
    leads.set(true);
    assertThat(slowClock.now()).isGreaterThan(shown);
  }

  @Test
  void aLeaderTakesNoneAndIsFollowed() {
    leads.set(true);
    assertThat(headStart.renew()).isFalse();
    assertThat(headStart.readingToFollow()).isEqualTo(slowClock.peek());
  }

  @Test
  void aNodeThatHasRecoveredTakesNone() {
    headStart.slow(false);
    assertThat(headStart.renew()).isFalse();
  }

  @Test
  void aNodeThatWasJustStartedTakesOneUntilItIsWarm() {
    headStart.slow(false);
    headStart.started();
    assertThat(headStart.renew()).isTrue();
    time.advance(HeadStart.WARM_UP.plusSeconds(1));
    assertThat(headStart.renew()).isFalse();
  }

  @Test
  void aNodeThatHasLedIsWarm() {
    headStart.slow(false);
    headStart.started();
    leads.set(true);
    assertThat(headStart.renew()).isFalse();
    leads.set(false);
    assertThat(headStart.renew()).isFalse();
  }

  @Test
  void aNodeTakesOneWhileAReplicaMovesToIt() {
    ClusterState.Builder state = ClusterState.newBuilder();
    var move = state.addShardsBuilder().getMoveBuilder().setTo(SLOW.node().value());
    headStart.learn(state.build(), SLOW.node());
    assertThat(headStart.renew()).isTrue();

    move.setTo(3);
    headStart.learn(state.build(), SLOW.node());
    assertThat(headStart.renew()).isFalse();
  }
}
