package io.halcyon.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("environment")
class MountedDisksTest {
  private static final ServerId NODE = ServerId.node(1);

  @TempDir Path directory;

  private static MountedDisks disks(FileSystem type) {
    Optional<String> obstacle = type.obstacle();
    assertThat(obstacle).as("what this test needs of the machine").isEmpty();
    return new MountedDisks(type);
  }

  @ParameterizedTest
  @EnumSource
  void aFullDiskTakesNothingAndKeepsWhatItHas(FileSystem type) throws IOException {
    Path data = directory.resolve("n1");
    try (MountedDisks disks = disks(type)) {
      disks.add(NODE, data);
      Files.writeString(data.resolve("before"), "safe");

      disks.fill(NODE);
      assertThatThrownBy(() -> DurableFiles.write(data.resolve("meanwhile"), new byte[1 << 20]))
          .hasMessageContaining("No space left on device");

      disks.free(NODE);
      Files.writeString(data.resolve("after"), "safe, too");
    }
    assertThat(data.resolve("before")).hasContent("safe");
    assertThat(data.resolve("after")).hasContent("safe, too");
    assertThat(directory.toFile().list()).containsExactly("n1");
  }

  @ParameterizedTest
  @EnumSource(names = "TMPFS", mode = EnumSource.Mode.EXCLUDE)
  void withThePowerGoesWhatWasNotForced(FileSystem type) throws IOException {
    Path data = directory.resolve("n1");
    try (MountedDisks disks = disks(type)) {
      disks.add(NODE, data);
      DurableFiles.write(data.resolve("forced"), "safe".getBytes(StandardCharsets.UTF_8));
      Path written = Files.writeString(data.resolve("written"), "lost");

      disks.cutPower(NODE);

      assertThat(data.resolve("forced")).hasContent("safe");
      assertThat(written.toFile().length()).isZero();
    }
  }
}
