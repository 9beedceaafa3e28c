package io.halcyon.chaos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncedPositionsTest {
  @TempDir Path directory;
  private File log;

  @BeforeEach
  void begin() throws IOException {
    log = directory.resolve("log_inprogress_1").toFile();
    Files.createDirectories(directory.resolve("forced"));
    Hooks.begin(directory, Controls.open(directory.resolve("controls")), true);
  }

  private static FileChannel open(File file) throws IOException {
    return Hooks.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  private static void write(FileChannel channel, String text) throws IOException {
    channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void whatWasNotForcedIsLostAndNothingElse() throws IOException {
    try (FileChannel channel = open(log)) {
      write(channel, "safe");
      Hooks.force(channel, false);
      write(channel, "lost");
    }

    assertThat(new SyncedPositions(directory.resolve("forced")).discardUnsynced()).isEqualTo(4);

    assertThat(log).hasContent("safe\0\0\0\0");
    assertThat(new SyncedPositions(directory.resolve("forced")).positionFiles()).isEmpty();
  }

  @Test
  void aLogThatWasNeverForcedIsEmptyAfterwards() throws IOException {
    Hooks.begin(directory, Controls.open(directory.resolve("controls")), false);
    try (FileChannel channel = open(log)) {
      write(channel, "said to be safe");
      Hooks.force(channel, false);
    }

    new SyncedPositions(directory.resolve("forced")).discardUnsynced();

    assertThat(Files.readAllBytes(log.toPath())).containsOnly(0);
  }

  @Test
  void aLogThatWasThereBeforeIsOnDisk() throws IOException {
    Files.writeString(log.toPath(), "before");
    open(log).close();

    assertThat(new SyncedPositions(directory.resolve("forced")).discardUnsynced()).isZero();

    assertThat(log).hasContent("before");
  }
}
