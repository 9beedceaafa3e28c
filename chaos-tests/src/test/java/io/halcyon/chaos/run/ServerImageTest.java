package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/// The image as deploy/docker/README.md has people try it.
@Tag("chaos")
@Tag("environment")
class ServerImageTest {
  private static final int ROUTER = 7400;
  private static final int ROUTER_HTTP = 7480;

  @Test
  void oneContainerServesClientsOfThisMachine() throws IOException, InterruptedException {
    Optional<String> obstacle = ThisBuild.imageObstacle();
    assertThat(obstacle).as("what this test needs of the machine").isEmpty();
    try (GenericContainer<?> server =
        new GenericContainer<>(DockerImageName.parse(ThisBuild.image()))
            .withCommand(
                "node",
                "--with-router",
                "--node.rpc-listen=127.0.0.1:7410",
                "--node.membership.join=127.0.0.1:7410",
                "--node.membership.bootstrap-nodes=1",
                "--node.membership.replication=1",
                "--router.listen.host=0.0.0.0",
                "--router.tls.insecure=true")
            .withExposedPorts(ROUTER, ROUTER_HTTP)
            .waitingFor(Wait.forHttp("/readyz").forPort(ROUTER_HTTP))) {
      server.start();
      try (HalcyonClient client =
          HalcyonClient.connect(server.getHost() + ":" + server.getMappedPort(ROUTER))) {
        client.put("greeting", "hello");
        assertThat(client.get("greeting").map(Entry::text)).contains("hello");
      }
      assertThat(server.execInContainer("ls", "-R", "/tmp").getStdout())
          .as("what a crash would leave behind")
          .doesNotContain("rocksdb");
    }
  }
}
