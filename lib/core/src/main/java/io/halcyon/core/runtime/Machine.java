package io.halcyon.core.runtime;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// The resources of a server process, from which its thread pools and caches are sized.
///
/// Processes that share a machine get their shares by `-XX:ActiveProcessorCount` and `-Xmx`.
///
/// @param cores processors that the process may use, a container's limit included
/// @param memoryBytes physical memory, or a container's limit
/// @param heapBytes maximum size of the Java heap
/// @param openFilesMax the process's limit of file descriptors
public record Machine(int cores, long memoryBytes, long heapBytes, long openFilesMax) {
  /// The machine that the `DEFAULT` of each configuration record suits.
  public static final Machine SMALL = new Machine(2, 512L << 20, 256L << 20, 4096);

  public Machine {
    if (cores < 1 || memoryBytes < 1 || heapBytes < 1 || openFilesMax < 1) {
      throw new IllegalArgumentException(
          "resources must be positive: %d cores, %d bytes of memory, %d of heap, %d open files"
              .formatted(cores, memoryBytes, heapBytes, openFilesMax));
    }
  }

  /// Returns the resources of this process.
  public static Machine current() {
    Runtime runtime = Runtime.getRuntime();
    var system = ManagementFactory.getOperatingSystemMXBean();
    long memory = system instanceof OperatingSystemMXBean known ? known.getTotalMemorySize() : 0;
    long files =
        system instanceof UnixOperatingSystemMXBean unix ? unix.getMaxFileDescriptorCount() : 0;
    return new Machine(
        runtime.availableProcessors(),
        memory > 0 ? memory : runtime.maxMemory(),
        runtime.maxMemory(),
        files > 0 ? files : SMALL.openFilesMax);
  }

  /// Returns one for every `coresEach` cores, but at least `min` and at most `max`.
  public int onePer(int coresEach, int min, int max) {
    return Math.max(min, Math.min(max, cores / coresEach));
  }
}
