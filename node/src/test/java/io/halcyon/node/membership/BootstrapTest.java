package io.halcyon.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.identity.NodeDirectory;
import io.halcyon.proto.internal.v1.HelloResponse;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootstrapTest {
  private static final MembershipConfig THREE =
      new MembershipConfig(List.of("b:1", "c:1", "d:1"), 3, 1, 3);

  @TempDir Path directory;

  private static HelloResponse hello(String address, String cluster) {
    return HelloResponse.newBuilder().setRpcAddress(address).setClusterId(cluster).build();
  }

  /// Returns peers of which only the last belongs to a cluster. That peer first responds in the
  /// third round.
  private static Peers peers() {
    AtomicInteger rounds = new AtomicInteger();
    return (Peers)
        Proxy.newProxyInstance(
            Peers.class.getClassLoader(),
            new Class<?>[] {Peers.class},
            (_, method, arguments) -> {
              String address = (String) arguments[0];
              if (method.getName().equals("hello") && address.equals("d:1")) {
                if (rounds.incrementAndGet() < 3) {
                  throw new HalcyonException(new Failure.Unavailable("down"));
                }
                return hello(address, "cluster");
              }
              return hello(address, "");
            });
  }

  @Test
  void aNodeThatIsNotNamedAmongTheFirstFoundsNoCluster() throws Exception {
    try (NodeDirectory data = NodeDirectory.open(directory)) {
      // This node's address sorts first, and with it three nodes would respond.
      Bootstrap.Discovery found = new Bootstrap(THREE, data, peers(), hello("a:1", "")).find();

      assertThat(found.identity()).isNull();
      assertThat(data.identity()).isEmpty();
    }
  }

  @Test
  void aNodeAloneFoundsItsOwn() throws IOException, InterruptedException {
    MembershipConfig alone = new MembershipConfig(List.of(), 1, 1, 1);
    try (NodeDirectory data = NodeDirectory.open(directory)) {
      assertThat(new Bootstrap(alone, data, peers(), hello("a:1", "")).find().identity())
          .isNotNull();
    }
  }
}
