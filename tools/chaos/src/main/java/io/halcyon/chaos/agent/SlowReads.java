package io.halcyon.chaos.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;

/// Slows the store reads of the nodes that run with {@link #jvmFlag}. Thread-safe.
///
/// The processes share a mapped file: `delay, microseconds (8 B) | reads delayed (8 B)`.
public final class SlowReads {
  private static final VarHandle LONGS =
      MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final int DELAY = 0;
  private static final int COUNT = 8;
  private static final int BYTES = 16;

  private final Path file;
  private final ByteBuffer shared;

  /// @param file created if it does not exist, with no delay
  public SlowReads(Path file) throws IOException {
    this.file = file;
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      shared = channel.map(FileChannel.MapMode.READ_WRITE, 0, BYTES);
    }
  }

  /// Writes the agent's jar and returns the flag that loads it. The jar refers to this build's
  /// classes, so the node may be of a build that lacks them.
  public String jvmFlag() {
    Path jar = Path.of(file + ".jar");
    String classes = SlowReads.class.getProtectionDomain().getCodeSource().getLocation().toString();
    try {
      Machine.writeJar(
          jar, Map.of("Premain-Class", SlowReadAgent.class.getName(), "Class-Path", classes));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + jar, e);
    }
    return "-javaagent:" + jar + "=" + file;
  }

  /// Adds a delay to each read from now on; zero for none.
  public void delay(Duration each) {
    LONGS.setVolatile(shared, DELAY, each.toNanos() / 1_000);
  }

  /// Returns how many reads all nodes have delayed.
  public long delayedReads() {
    return (long) LONGS.getVolatile(shared, COUNT);
  }

  long delayMicros() {
    return (long) LONGS.getVolatile(shared, DELAY);
  }

  void countDelayedRead() {
    LONGS.getAndAdd(shared, COUNT, 1L);
  }
}
