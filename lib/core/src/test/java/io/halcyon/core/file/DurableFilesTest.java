package io.halcyon.core.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
  @TempDir Path directory;

  @Test
  void aFileIsReplacedAndNothingElseIsLeft() throws IOException {
    Path file = directory.resolve("state");
    DurableFiles.write(file, new byte[] {1, 2, 3});
    DurableFiles.write(file, new byte[] {4});
    assertThat(file).hasBinaryContent(new byte[] {4});
    try (var files = Files.list(directory)) {
      assertThat(files).containsExactly(file);
    }
  }
}
