package io.halcyon.node.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.version.Finalization;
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
    ClusterState second = writeTwo(files);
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
  void anEmptiedDeltaIsDamage() throws IOException {
    var _ = writeTwo(new StateFiles(directory));
    Files.write(deltaFile(), new byte[0]);

    assertThatThrownBy(new StateFiles(directory)::read)
        .hasMessageContaining("cluster-state.delta is damaged");
  }

  private Path deltaFile() {
    return directory.resolve("cluster-state.delta");
  }

  private static ClusterState writeTwo(StateFiles files) throws IOException {
    ClusterState first = TestStates.withShards(200, Finalization.AFTER);
    ClusterState second = TestStates.grown(first, 1);
    files.write(first);
    files.write(second);
    return second;
  }
}
