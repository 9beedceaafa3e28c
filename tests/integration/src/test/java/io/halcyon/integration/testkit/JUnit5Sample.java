package io.halcyon.integration.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.HalcyonTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// What {@link JUnit5IT} runs; its name keeps the build from running it.
@HalcyonTest(nodes = 1)
class JUnit5Sample {
  @Test
  void aTestGetsAClient(EmbeddedCluster cluster, HalcyonClient client) {
    assertThat(Test.class.getProtectionDomain().getCodeSource().getLocation().getPath())
        .endsWith("junit5.jar");
    client.put("greeting", "hello");
    assertThat(client.get("greeting").map(Entry::text)).contains("hello");
    System.out.println("cluster in " + cluster.directory());
  }

  @Nested
  class InsideAnotherClass {
    @Test
    void aNestedTestGetsTheCluster(EmbeddedCluster cluster) {
      assertThat(cluster.nodes()).hasSize(1);
      System.out.println("cluster in " + cluster.directory());
    }
  }
}
