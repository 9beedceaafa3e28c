package io.halcyon.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.chaos.agent.Machine;
import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.Disks;
import io.halcyon.chaos.cluster.LinkFaults;
import io.halcyon.chaos.cluster.Network;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.nemesis.Fault.Silence.Means;
import io.halcyon.chaos.nemesis.Fault.Silence.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NemesisTest {
  private static final Duration BLINK = Duration.ofMillis(2);

  @TempDir Path directory;

  @Test
  void aFaultEndsWithEveryProcessRunning() throws InterruptedException {
    assertThat(deeds(new Fault.Kill(ServerId.node(1), BLINK)))
        .containsExactly("kill n1", "start n1");
    assertThat(deeds(new Fault.KillAll(BLINK)))
        .containsExactly("kill n1", "kill n2", "kill r1", "start n1", "start n2", "start r1");
    assertThat(deeds(new Fault.Pause(ServerId.router(1), BLINK)))
        .containsExactly("pause r1", "resume r1");
    assertThat(deeds(new Fault.Restart(ServerId.node(2)))).containsExactly("stop n2", "start n2");
    assertThat(deeds(new Fault.Roll(List.of(ServerId.node(2), ServerId.node(1)), BLINK)))
        .containsExactly("kill n2", "start n2", "kill n1", "start n1");
    assertThat(deeds(new Fault.PauseAndKill(ServerId.node(1), ServerId.node(2), BLINK)))
        .containsExactly("pause n1", "kill n2", "start n2", "resume n1");
  }

  @Test
  void aNodeThatLostItsDataIsReplacedByNamingTheOldOne() throws InterruptedException {
    assertThat(deeds(new Fault.Wipe(ServerId.node(2), BLINK)))
        .containsExactly(
            "kill n2",
            "erase n2",
            "start n2",
            "ready",
            "admin cluster -o json",
            "admin node decommission n2 --wait=120s",
            "admin node decommission n5 --wait=120s");
  }

  @Test
  void aPlannedRestartIsDrainedBeforeAndUndrainedAfterwards() throws InterruptedException {
    assertThat(deeds(new Fault.DrainedRestart(ServerId.node(1))))
        .containsExactly(
            "ready",
            "admin cluster -o json",
            "admin node drain n1",
            "stop n1",
            "start n1",
            "ready",
            "admin cluster -o json",
            "admin node undrain n1");
  }

  @Test
  void aDisturbedNetworkIsWholeAgain() throws InterruptedException {
    Partition partition =
        Partition.between("x", List.of(ServerId.node(1)), List.of(ServerId.node(2)));
    assertThat(deeds(new Fault.Cut(partition, BLINK))).containsExactly("cut 2", "whole");
    assertThat(deeds(new Fault.Flap(partition, 2, BLINK)))
        .containsExactly("cut 2", "whole", "cut 2", "whole");
    assertThat(deeds(new Fault.Loss(Map.of(ServerId.node(1), 20), BLINK)))
        .containsExactly("lose {n1=20}", "whole");
    assertThat(deeds(new Fault.Delay(List.of(ServerId.node(1)), BLINK, BLINK, BLINK)))
        .containsExactly("delay [n2>n1, r1>n1]", "delay []");
  }

  @Test
  void aNodeThatHadNoSpaceOrNoMemoryRunsAgain() throws InterruptedException {
    assertThat(deeds(new Fault.FullDisk(ServerId.node(1), BLINK)))
        .containsExactly("fill n1", "free n1", "revive n1");
    assertThat(deeds(new Fault.Memory(ServerId.node(1), 8, BLINK))).containsExactly("revive n1");
  }

  @Test
  void slowLinksThatDelayNothingFail() {
    assertThatThrownBy(
            () -> deeds(new Fault.SlowLinks(List.of(ServerId.router(1)), BLINK, BLINK, BLINK)))
        .hasMessage("nothing that r1 received was delayed");
  }

  @Test
  void aLeaderIsFoundBeforeItIsCutOff() throws InterruptedException {
    Fault aimed =
        new Nemesis(new Recording(directory), Duration.ofMinutes(2))
            .aim(new Fault.CutLeader(5, BLINK));

    assertThat(aimed.describe()).startsWith("cut n2, leader of s4, from the other nodes");
    assertThat(((Fault.Cut) aimed).partition().cut())
        .containsExactlyInAnyOrder(
            new Network.Link(ServerId.node(1), ServerId.node(2)),
            new Network.Link(ServerId.node(2), ServerId.node(1)));
  }

  @Test
  void aSingleLinkEndsAtALeader() {
    Nemesis nemesis = new Nemesis(new Recording(directory), Duration.ofMinutes(2));
    List<ServerId> leaderFirst = List.of(ServerId.node(2), ServerId.router(1), ServerId.node(1));

    Fault aimed = nemesis.aim(new Fault.CutLink(5, leaderFirst, BLINK));

    assertThat(((Fault.Cut) aimed).partition().cut())
        .containsExactlyInAnyOrder(
            new Network.Link(ServerId.router(1), ServerId.node(2)),
            new Network.Link(ServerId.node(2), ServerId.router(1)));
  }

  @Test
  void aFaultForAFollowerSparesTheLeader() throws InterruptedException {
    assertThat(deeds(new Fault.Silence(Role.FOLLOWER, Means.PAUSE, 0, BLINK)))
        .containsExactly("ready", "pause n1", "resume n1");
    assertThat(deeds(new Fault.Silence(Role.FOLLOWER, Means.KILL, 1, BLINK)))
        .containsExactly("ready", "kill n1", "start n1");
  }

  @Test
  void theSystemLeaderIsFoundBeforeItIsIsolated() {
    Recording cluster =
        new Recording(directory) {
          @Override
          public Map<Integer, ServerId> leaders() {
            return Map.of(0, ServerId.node(2), 1, ServerId.node(1));
          }
        };

    Fault aimed =
        new Nemesis(cluster, Duration.ofMinutes(2))
            .aim(new Fault.Silence(Role.SYSTEM_LEADER, Means.ISOLATE, 0, BLINK));

    assertThat(aimed.describe()).startsWith("isolate n2");
  }

  @Test
  void aLeaderIsFoundBeforeItIsKilled() throws InterruptedException {
    assertThat(deeds(new Fault.KillLeader(5, BLINK))).containsExactly("kill n2", "start n2");
  }

  @Test
  void aNodeIsBackWhileShardsStillChangeSinceTheChangeMayWaitForIt() throws InterruptedException {
    CountDownLatch adding = new CountDownLatch(1);
    CountDownLatch back = new CountDownLatch(1);
    Recording cluster =
        new Recording(directory) {
          @Override
          public void kill(ServerId server) {
            await(adding);
            // The JDK tells of the end of a process in the common pool: one thread, on two cores.
            CountDownLatch told = new CountDownLatch(1);
            ForkJoinPool.commonPool().execute(told::countDown);
            await(told);
          }

          @Override
          public void start(ServerId server) {
            back.countDown();
          }

          @Override
          public String operate(String... command) {
            if (List.of(command).contains("add")) {
              adding.countDown();
              await(back);
            }
            return back.getCount() == 0 ? "{\"shard\":\"s4\"}" : "";
          }
        };

    new Nemesis(cluster, Duration.ofMinutes(2))
        .inflict(new Fault.Reshard(ServerId.node(1), BLINK, BLINK));

    assertThat(back.getCount()).isZero();
  }

  private static void await(CountDownLatch latch) {
    assertThatCode(() -> assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue())
        .doesNotThrowAnyException();
  }

  private List<String> deeds(Fault fault) throws InterruptedException {
    Recording cluster = new Recording(directory);
    new Nemesis(cluster, Duration.ofMinutes(2)).inflict(fault);
    return cluster.deeds;
  }

  /// Two nodes and a router that only note what is done to them.
  private static class Recording implements ClusterDriver {
    private final List<String> deeds = new ArrayList<>();
    private final Path directory;

    private Recording(Path directory) {
      this.directory = directory;
    }

    @Override
    public List<ServerId> servers() {
      return List.of(ServerId.node(1), ServerId.node(2), ServerId.router(1));
    }

    @Override
    public State state(ServerId server) {
      return State.RUNNING;
    }

    @Override
    public void start(ServerId server) {
      deeds.add("start " + server);
    }

    @Override
    public void kill(ServerId server) {
      deeds.add("kill " + server);
    }

    @Override
    public void revive(ServerId server) {
      deeds.add("revive " + server);
    }

    @Override
    public Optional<Disks> disks() {
      return Optional.of(
          new Disks() {
            @Override
            public void fill(ServerId node) {
              deeds.add("fill " + node);
            }

            @Override
            public void free(ServerId node) {
              deeds.add("free " + node);
            }

            @Override
            public void cutPower(ServerId node) {
              deeds.add("cut " + node);
            }
          });
    }

    @Override
    public boolean stop(ServerId server, Duration patience) {
      deeds.add("stop " + server);
      return true;
    }

    @Override
    public void pause(ServerId server) {
      deeds.add("pause " + server);
    }

    @Override
    public void resume(ServerId server) {
      deeds.add("resume " + server);
    }

    @Override
    public Optional<Network> network() {
      return Optional.of(disorder -> {
        if (!disorder.cut().isEmpty()) {
          deeds.add("cut " + disorder.cut().size());
        } else if (!disorder.lossPercent().isEmpty()) {
          deeds.add("lose " + disorder.lossPercent());
        } else {
          deeds.add("whole");
        }
      });
    }

    @Override
    public Map<Integer, ServerId> leaders() {
      return Map.of(4, ServerId.node(2));
    }

    @Override
    public Map<ServerId, String> unready() {
      return Map.of();
    }

    @Override
    public Optional<String> unready(ServerId server) {
      return Optional.empty();
    }

    @Override
    public Map<ServerId, Long> delay(Map<Network.Link, LinkFaults.Delay> delays) {
      deeds.add(
          "delay " + delays.keySet().stream().map(l -> l.from() + ">" + l.to()).sorted().toList());
      return Map.of(ServerId.router(1), 7L);
    }

    @Override
    public long pid(ServerId server) {
      throw new IllegalStateException(server + " is no process");
    }

    @Override
    public void dumpThreads() {}

    @Override
    public void awaitReady(Duration patience) {
      deeds.add("ready");
    }

    @Override
    public void erase(ServerId server) {
      deeds.add("erase " + server);
    }

    @Override
    public Machine machine(ServerId server) {
      return new Machine(directory().resolve("machine-" + server), Set.of());
    }

    @Override
    public Path data(ServerId node) {
      return directory().resolve(node.toString());
    }

    @Override
    public Path directory() {
      return directory;
    }

    @Override
    public String address(ServerId server) {
      return server + ":7410";
    }

    /// Node 2 was lost twice: as node 4 it is decommissioned. It never saved the id 5.
    @Override
    public String operate(String... command) {
      deeds.add(String.join(" ", command));
      return """
      {"clusterId":"c","nodes":[{"node":"n1","replicas":3,"rpc":"n1:7410"},\
      {"node":"n2","replicas":3,"rpc":"n2:7410"},\
      {"node":"n4","state":"down, decommissioned","replicas":0,"rpc":"n2:7410"},\
      {"node":"n5","state":"down","replicas":0,"rpc":"n2:7410"},\
      {"node":"n6","replicas":0,"rpc":"n2:7410"}],"shards":[]}
      """;
    }

    @Override
    public List<String> routerHttpAddresses() {
      return List.of();
    }

    @Override
    public List<String> routerPostgresAddresses() {
      return List.of();
    }

    @Override
    public List<String> routerAddresses() {
      return List.of();
    }

    @Override
    public List<String> unexpectedExits() {
      return List.of();
    }

    @Override
    public List<Path> logs() {
      return List.of();
    }

    @Override
    public void close() {}
  }
}
