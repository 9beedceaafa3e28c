package io.halcyon.chaos.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnreadableTablesTest {
  @TempDir Path directory;

  private FileChannel table(String shard) throws IOException {
    Path store = Files.createDirectories(directory.resolve("stores").resolve(shard));
    return FileChannel.open(Files.writeString(store.resolve("000007.sst"), "table"));
  }

  @Test
  void theOpenTablesOfOneStoreFailUntilTheyAreRestored() throws IOException {
    Controls controls = Controls.open(directory.resolve("controls"));
    UnreadableTables tables = new UnreadableTables(controls);
    try (FileChannel bad = table("s1");
        FileChannel good = table("s10")) {
      controls.wantUnreadable(1);
      tables.turn();

      assertThatThrownBy(() -> bad.read(ByteBuffer.allocate(5), 0)).isInstanceOf(IOException.class);
      assertThat(good.read(ByteBuffer.allocate(5), 0)).isEqualTo(5);

      controls.wantUnreadable(-1);
      tables.turn();

      assertThat(bad.read(ByteBuffer.allocate(5), 0)).isEqualTo(5);
    }
  }

  @Test
  void aTableThatIsBeingWrittenStaysWritable() throws IOException {
    Controls controls = Controls.open(directory.resolve("controls"));
    Path file = Files.createDirectories(directory.resolve("stores/s1")).resolve("000008.sst");
    try (var flush = Files.newOutputStream(file)) {
      controls.wantUnreadable(1);
      new UnreadableTables(controls).turn();

      flush.write('x');
    }

    assertThat(file).hasContent("x");
  }
}
