package io.halcyon.node.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.version.FirstVersion;
import io.halcyon.node.testing.TestStates;
import io.halcyon.proto.v1.ClusterState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateFilesTest {
  @TempDir Path directory;

  @Test
  void aSmallChangeWritesOnlyADeltaAndALeftoverDeltaIsIgnored() throws IOException {
    StateFiles files = new StateFiles(directory);
    ClusterState second = writeTwo(files, FirstVersion.SPLITS);
    byte[] delta = Files.readAllBytes(deltaFile());
    assertThat(delta).hasSizeLessThan(100);
    assertThat(new StateFiles(directory).read()).contains(second);

    ClusterState third = TestStates.grown(second, 20_000);
    files.write(third);
    assertThat(deltaFile()).doesNotExist();
    Files.write(deltaFile(), delta);

    assertThat(new StateFiles(directory).read()).contains(third);
  }

  @Test
  void belowClusterVersion13TheStateIsOneFile() throws IOException {
    ClusterState second = writeTwo(new StateFiles(directory), FirstVersion.SPLITS - 1);

    assertThat(directory.resolve("cluster-state.pb")).hasBinaryContent(second.toByteArray());
  }

  @Test
  void anEmptiedDeltaIsDamage() throws IOException {
    var _ = writeTwo(new StateFiles(directory), FirstVersion.SPLITS);
    Files.write(deltaFile(), new byte[0]);

    assertThatThrownBy(new StateFiles(directory)::read)
        .hasMessageContaining("cluster-state.delta is damaged");
  }

  private Path deltaFile() {
    return directory.resolve("cluster-state.delta");
  }

  private static ClusterState writeTwo(StateFiles files, int level) throws IOException {
    ClusterState first = TestStates.withShards(200, level);
    ClusterState second = TestStates.grown(first, 1);
    files.write(first);
    files.write(second);
    return second;
  }
}
