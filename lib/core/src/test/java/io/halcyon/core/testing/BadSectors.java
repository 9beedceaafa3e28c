package io.halcyon.core.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Makes files that this process has open fail with a real `EIO`, without root. Linux only.
public final class BadSectors {
  /// Reads at small offsets fail with `EIO`, because no memory is mapped there.
  public static final Path UNREADABLE = Path.of("/proc/self/mem");

  private BadSectors() {}

  /// Makes every open descriptor of a table file in `store` unreadable; returns their number.
  public static int inTablesOf(Path store) throws IOException {
    Path directory = store.toRealPath();
    try (var _ = Files.newInputStream(UNREADABLE)) {
      int unreadable = descriptors(UNREADABLE.toRealPath()::equals).getLast();
      List<Integer> tables =
          descriptors(file -> file.startsWith(directory) && file.toString().endsWith(".sst"));
      tables.forEach(table -> redirect(table, unreadable));
      return tables.size();
    }
  }

  private static List<Integer> descriptors(Predicate<Path> wanted) throws IOException {
    List<Integer> found = new ArrayList<>();
    try (var links = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path link : links) {
        try {
          if (wanted.test(Files.readSymbolicLink(link))) {
            found.add(Integer.valueOf(link.getFileName().toString()));
          }
        } catch (NoSuchFileException _) {
          // Closed since it was listed.
        }
      }
    }
    return found;
  }

  @SuppressWarnings("restricted")
  private static void redirect(int descriptor, int target) {
    Linker linker = Linker.nativeLinker();
    ValueLayout number = ValueLayout.JAVA_INT;
    MethodHandle dup2 =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("dup2"),
            FunctionDescriptor.of(number, number, number));
    try {
      assertThat((int) dup2.invokeExact(target, descriptor)).isEqualTo(descriptor);
    } catch (Throwable e) {
      throw new AssertionError("dup2 failed", e);
    }
  }
}
