package io.halcyon.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.router.sql.DefaultIsolation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterManifestTest {
  @Test
  void theDefaultIsolationIsStoredOnlyIfItWasGiven(@TempDir Path directory) throws IOException {
    ClusterManifest plain = new ClusterManifest(1, 1, "", false, List.of(), null);
    plain.save(directory);
    assertThat(directory.resolve("cluster.json")).content().doesNotContain("defaultIsolation");
    assertThat(ClusterManifest.load(directory)).contains(plain);

    ClusterManifest changed = plain.with(DefaultIsolation.READ_COMMITTED);
    changed.save(directory);
    assertThat(ClusterManifest.load(directory)).contains(changed);
  }
}
