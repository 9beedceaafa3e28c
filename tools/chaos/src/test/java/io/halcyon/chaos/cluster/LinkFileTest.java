package io.halcyon.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.chaos.cluster.Network.Link;
import io.halcyon.rpc.link.LinkState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkFileTest {
  private static final ServerId N1 = ServerId.node(1);
  private static final ServerId N2 = ServerId.node(2);
  private static final Map<String, ServerId> OWNERS = Map.of("127.0.0.1:1", N1, "127.0.0.1:2", N2);
  private static final InetSocketAddress AT_N1 =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
  private static final InetSocketAddress AT_N2 =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 2);

  @TempDir Path directory;

  @Test
  void bothEndsOfALinkApplyItsFaultsInTheSameDirection() throws IOException {
    LinkFile file = new LinkFile(directory.resolve("links"));
    LinkFaults faults =
        LinkFaults.NONE
            .cutting(Set.of(new Link(N1, N2)))
            .delaying(
                Set.of(new Link(N2, N1)), new LinkFaults.Delay(Duration.ofNanos(5), Duration.ZERO));
    LinkFollower first = new LinkFollower(N1, file);
    LinkFollower second = new LinkFollower(N2, file);

    file.write(faults, OWNERS);
    first.poll();
    second.poll();

    assertThat(file.faults()).isEqualTo(faults);
    assertThat(first.state(AT_N2)).isEqualTo(new LinkState(false, true, 0, 5));
    assertThat(second.state(AT_N1)).isEqualTo(new LinkState(true, false, 5, 0));
    assertThat(first.state(AT_N1)).isEqualTo(LinkState.HEALTHY);

    file.write(LinkFaults.NONE, OWNERS);
    first.poll();
    assertThat(first.state(AT_N2)).isEqualTo(LinkState.HEALTHY);
  }

  @Test
  void aWriterWaitsForTheVersionThatItWroteUnlessTheServerIsDown() throws IOException {
    LinkFile file = new LinkFile(directory.resolve("links"));
    LinkFollower follower = new LinkFollower(N1, file);
    file.write(LinkFaults.NONE, OWNERS);
    follower.poll();
    long version = file.write(LinkFaults.NONE, OWNERS);

    assertThatThrownBy(() -> file.awaitApplied(N1, version, () -> true, Duration.ZERO))
        .hasMessageContaining("n1 has not applied");
    assertThat(file.awaitApplied(N1, version, () -> false, Duration.ZERO)).isEmpty();
    follower.poll();
    assertThat(file.awaitApplied(N1, version, () -> true, Duration.ZERO)).contains(0L);
  }

  @Test
  void aDamagedFileIsNamed() throws IOException {
    LinkFile file = new LinkFile(Files.writeString(directory.resolve("links"), "cut n1\n"));

    assertThatThrownBy(file::faults).hasMessage(file.path() + " has an invalid line: cut n1");
  }
}
