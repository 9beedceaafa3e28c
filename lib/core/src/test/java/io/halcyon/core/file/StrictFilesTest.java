package io.halcyon.core.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StrictFilesTest {
  @TempDir Path directory;

  @Test
  void aMissingFileIsAbsent() throws IOException {
    Path missing = directory.resolve("no/such");

    assertThat(StrictFiles.exists(missing)).isFalse();
    assertThat(StrictFiles.isDirectory(missing)).isFalse();
    assertThat(StrictFiles.isRegularFile(missing)).isFalse();
    assertThat(StrictFiles.sizeOrZero(missing)).isZero();
    assertThat(StrictFiles.list(missing)).isEmpty();
  }

  @Test
  void filesAndDirectoriesAreToldApart() throws IOException {
    Path file = Files.writeString(directory.resolve("b"), "123");
    Path folder = Files.createDirectory(directory.resolve("a"));

    assertThat(StrictFiles.list(directory)).containsExactly(folder, file);
    assertThat(StrictFiles.isRegularFile(file)).isTrue();
    assertThat(StrictFiles.isRegularFile(folder)).isFalse();
    assertThat(StrictFiles.isDirectory(folder)).isTrue();
    assertThat(StrictFiles.isDirectory(file)).isFalse();
    assertThat(StrictFiles.sizeOrZero(file)).isEqualTo(3);
  }

  @Test
  void anyOtherErrorIsThrown() throws IOException {
    Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));

    assertThatIOException().isThrownBy(() -> StrictFiles.exists(loop));
    assertThatIOException().isThrownBy(() -> StrictFiles.isDirectory(loop));
    assertThatIOException().isThrownBy(() -> StrictFiles.isRegularFile(loop));
    assertThatIOException().isThrownBy(() -> StrictFiles.sizeOrZero(loop));
    assertThatIOException().isThrownBy(() -> StrictFiles.list(loop));
  }
}
