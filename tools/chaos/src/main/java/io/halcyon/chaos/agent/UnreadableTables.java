package io.halcyon.chaos.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Makes the open tables of one of the server's stores fail with a real `EIO`, without root.
///
/// RocksDB reads in native code, where no class can be patched. So its file descriptors are pointed
/// at {@link Machine#UNREADABLE}. Tables that are opened later are not affected, as with bad
/// sectors. Linux only; owned by its thread.
final class UnreadableTables implements Runnable {
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int F_GETFL = 3;
  private static final int O_ACCMODE = 3;
  private static final int O_RDONLY = 0;

  private final Controls controls;

  /// For each redirected descriptor, a duplicate of the original.
  private final Map<Integer, Integer> originals = new HashMap<>();

  UnreadableTables(Controls controls) {
    this.controls = controls;
  }

  @Override
  public void run() {
    for (; ; ) {
      turn();
      LockSupport.parkNanos(PERIOD_NANOS);
    }
  }

  /// Applies the state that the controls request.
  void turn() {
    long shard = controls.wantedUnreadable();
    if (shard != controls.unreadable()) {
      try {
        restore();
        if (shard >= 0) {
          redirect(Pattern.compile(".*/stores/s" + shard + "/[0-9]+\\.sst"));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      controls.madeUnreadable(shard);
    }
  }

  private void redirect(Pattern tables) throws IOException {
    try (var _ = Files.newInputStream(Machine.UNREADABLE)) {
      String unreadable = Machine.UNREADABLE.toRealPath().toString();
      int source =
          descriptors().filter(each -> target(each).equals(unreadable)).findFirst().orElseThrow();
      // Select the descriptors before duplicating any, or a duplicate could be mistaken for an open
      // table.
      int[] chosen = descriptors().filter(each -> tables.matcher(target(each)).matches()).toArray();
      for (int descriptor : chosen) {
        // A compaction may have closed it since, and another file may have its number.
        if (isReadOnly(descriptor) && tables.matcher(target(descriptor)).matches()) {
          originals.put(descriptor, libc("dup", descriptor));
          libc("dup2", source, descriptor);
        }
      }
    }
  }

  /// A redirected write would fail with `EBADF`, which no disk causes.
  private static boolean isReadOnly(int descriptor) {
    return (libc("fcntl", descriptor, F_GETFL) & O_ACCMODE) == O_RDONLY;
  }

  /// A descriptor that the store has closed meanwhile may now belong to another file.
  private void restore() throws IOException {
    String unreadable = Machine.UNREADABLE.toRealPath().toString();
    originals.forEach((descriptor, original) -> {
      if (target(descriptor).equals(unreadable)) {
        libc("dup2", original, descriptor);
      }
      libc("close", original);
    });
    originals.clear();
  }

  private static IntStream descriptors() throws IOException {
    try (Stream<Path> links = Files.list(DESCRIPTORS)) {
      return IntStream.of(
          links.mapToInt(link -> Integer.parseInt(link.getFileName().toString())).toArray());
    }
  }

  /// Returns the file behind a descriptor; empty if it has been closed.
  private static String target(int descriptor) {
    try {
      return Files.readSymbolicLink(DESCRIPTORS.resolve(Integer.toString(descriptor))).toString();
    } catch (NoSuchFileException _) {
      return "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @SuppressWarnings("restricted")
  private static int libc(String function, Integer... arguments) {
    Linker linker = Linker.nativeLinker();
    MemoryLayout[] types = new MemoryLayout[arguments.length];
    Arrays.fill(types, ValueLayout.JAVA_INT);
    try {
      return (int)
          linker
              .downcallHandle(
                  linker.defaultLookup().findOrThrow(function),
                  FunctionDescriptor.of(ValueLayout.JAVA_INT, types))
              .invokeWithArguments(List.of(arguments));
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + function, e);
    }
  }
}
