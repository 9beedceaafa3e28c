package io.halcyon.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.chaos.cluster.ServerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FaultPlanTest {
  private static final List<NemesisKind> ALL = List.of(NemesisKind.values());

  private static List<ServerId> servers(int nodes) {
    List<ServerId> servers = new ArrayList<>();
    IntStream.rangeClosed(1, nodes).forEach(i -> servers.add(ServerId.node(i)));
    servers.add(ServerId.router(1));
    servers.add(ServerId.router(2));
    return servers;
  }

  private static FaultPlan all(long seed) {
    return new FaultPlan(seed, servers(5), ALL);
  }

  @Test
  void theSameSeedPlansTheSameFaults() {
    assertThat(faults(all(7), 60)).isEqualTo(faults(all(7), 60)).isNotEqualTo(faults(all(8), 60));
  }

  @Test
  void aGivenDurationChangesTheLengthsAndNothingElse() {
    FaultPlan usual = all(7);
    FaultPlan fixed =
        new FaultPlan(
            7,
            servers(5),
            ALL,
            FaultPlan.SLOWDOWN_LENGTH,
            Duration.ofMinutes(1),
            Optional.of(Duration.ofSeconds(77)));

    for (int i = 0; i < 2 * usual.roundLength(); i++) {
      FaultPlan.Planned planned = fixed.next();
      String text = planned.fault().describe();
      assertThat(withoutLengths(text)).isEqualTo(withoutLengths(usual.next().fault().describe()));
      if (text.matches(".*(for|down) [0-9.]+ s.*")) {
        assertThat(text).containsPattern("(for|down) 77.0 s");
      }
    }
  }

  private static String withoutLengths(String description) {
    return description.replaceAll("(for|down|[0-9]+ times in) [0-9.]+ s", "");
  }

  @Test
  void aRoundHasOneFaultOfEachKindThatWasChosen() {
    FaultPlan plan = all(3);
    List<NemesisKind> round =
        Stream.generate(plan::next).limit(plan.roundLength()).map(FaultPlan.Planned::kind).toList();

    assertThat(round)
        .containsExactlyInAnyOrderElementsOf(ALL.stream().filter(NemesisKind::recurs).toList());
    FaultPlan two =
        new FaultPlan(3, servers(3), List.of(NemesisKind.PAUSE_ROUTER, NemesisKind.ISOLATE_LEADER));
    assertThat(faults(two, 2))
        .hasAtLeastOneElementOfType(Fault.Pause.class)
        .hasAtLeastOneElementOfType(Fault.CutLeader.class);
  }

  @Test
  void aKindThatNeedsMoreNodesIsRefused() {
    assertThatThrownBy(() -> new FaultPlan(1, servers(3), List.of(NemesisKind.RING)))
        .hasMessage("ring needs 4 nodes at least, and there are 3");
  }

  @Test
  void pausesAreLongerThanALivenessLease() {
    for (Fault fault : faults(all(5), 300)) {
      if (fault instanceof Fault.Pause pause) {
        assertThat(pause.length().toMillis()).isGreaterThanOrEqualTo(2_000);
      }
      if (fault instanceof Fault.PauseAndKill both) {
        assertThat(both.paused()).isNotEqualTo(both.killed());
      }
    }
  }

  @Test
  void anIsolatedRouterLosesEveryOtherServerForAMinute() {
    FaultPlan plan = new FaultPlan(1, servers(3), List.of(NemesisKind.ISOLATE_ROUTER));
    for (Fault fault : faults(plan, 10)) {
      Fault.Cut cut = (Fault.Cut) fault;
      assertThat(cut.length().toSeconds()).isEqualTo(60);
      assertThat(cut.partition())
          .isIn(
              Partition.between("isolate r1", List.of(ServerId.router(1)), servers(3)),
              Partition.between("isolate r2", List.of(ServerId.router(2)), servers(3)));
    }
  }

  @Test
  void somePartitionsAreLongOnlyIfThatIsAllowed() {
    assertThat(lengths(NemesisKind.ISOLATE, Duration.ZERO)).allMatch(seconds -> seconds < 7);
    assertThat(lengths(NemesisKind.ISOLATE, Duration.ofMinutes(1)))
        .anyMatch(seconds -> seconds < 7)
        .anyMatch(seconds -> seconds > 50)
        .allMatch(seconds -> seconds <= 60);
  }

  private static List<Long> lengths(NemesisKind kind, Duration partitionMax) {
    FaultPlan plan =
        new FaultPlan(1, servers(3), List.of(kind), Duration.ZERO, partitionMax, Optional.empty());
    return faults(plan, 100).stream().map(cut -> ((Fault.Cut) cut).length().toSeconds()).toList();
  }

  @Test
  void outagesEndEachRoundAndChangeNoOtherFault() {
    List<NemesisKind> others = ALL.stream().filter(kind -> !kind.endsRound()).toList();
    FaultPlan without = new FaultPlan(7, servers(5), others);
    FaultPlan with = all(7);
    for (int round = 0; round < 3; round++) {
      assertThat(faults(with, without.roundLength()))
          .isEqualTo(faults(without, without.roundLength()));
      assertThat(List.of(with.next().kind(), with.next().kind()))
          .containsExactly(NemesisKind.ISOLATE_ROUTER, NemesisKind.FREEZE_ROUTER);
    }
  }

  @Test
  void killsDuringTheBootstrapAreInNoRound() {
    assertThat(new FaultPlan(1, servers(3), List.of(NemesisKind.KILL_BOOTSTRAP)).hasNext())
        .isFalse();
  }

  @Test
  void aRoundTripOverSlowLinksTakesUpTo300Milliseconds() {
    FaultPlan plan =
        new FaultPlan(1, servers(3), List.of(NemesisKind.SLOW_LINKS, NemesisKind.SLOW_ROUTER));
    for (Fault fault : faults(plan, 200)) {
      Fault.SlowLinks slow = (Fault.SlowLinks) fault;
      int delayedDirections = Math.min(2, slow.servers().size());
      assertThat(slow.jitter()).isPositive();
      assertThat(slow.least().plus(slow.jitter()).toMillis() * delayedDirections)
          .isBetween(149L, 300L);
    }
  }

  private static List<Fault> faults(FaultPlan plan, int count) {
    return Stream.generate(plan::next).limit(count).map(FaultPlan.Planned::fault).toList();
  }
}
