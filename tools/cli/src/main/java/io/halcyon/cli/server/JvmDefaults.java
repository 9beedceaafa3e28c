package io.halcyon.cli.server;

import io.halcyon.core.runtime.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Chooses the heap and the garbage collector of a server (docs/operate/sizing.md).
///
/// The launcher runs {@link #main} before it starts a server, and `halcyon cluster` calls {@link
/// #ofLocalMember}. The user's own options always win. Malformed ones are left for the JVM to
/// report.
public final class JvmDefaults {
  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;

  /// The serial collector is the cheapest, but a full collection takes about 2 s per live GiB.
  private static final long G1_FROM_BYTES = 384 * MIB;

  /// ZGC pauses least, but has no compressed references and needs free heap while it collects.
  private static final long ZGC_ABOVE_BYTES = 4 * GIB;

  /// For a larger heap ZGC needs more memory mappings than Linux allows by default.
  private static final long DEFAULT_HEAP_BYTES_MAX = 32 * GIB;

  private static final String SERIAL = "-XX:+UseSerialGC";
  private static final String SIZE = "(\\d{1,15}[kKmMgGtT]?)";

  private final Machine machine;
  private final List<String> given;

  /// @param environment holds the user's JVM options
  public JvmDefaults(Machine machine, Map<String, String> environment) {
    this(
        machine,
        Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "HALCYON_JAVA_OPTS", "_JAVA_OPTIONS")
            .flatMap(
                name -> Pattern.compile("\\s+").splitAsStream(environment.getOrDefault(name, "")))
            .toList());
  }

  private JvmDefaults(Machine machine, List<String> given) {
    this.machine = machine;
    // The JVM's own variables may quote their options.
    this.given = given.stream().map(option -> option.replaceAll("[\"']", "")).toList();
  }

  /// Prints the options to put before the user's, which are the arguments.
  public static void main(String[] args) throws IOException {
    Machine machine = Machine.current();
    boolean limited = machine.memoryBytes() < hostMemoryBytes();
    System.out.println(String.join(" ", new JvmDefaults(machine, List.of(args)).ofServer(limited)));
  }

  /// Returns the memory without a container's limit; 0 if it is unknown.
  private static long hostMemoryBytes() throws IOException {
    Path file = Path.of("/proc/meminfo");
    Matcher total =
        Pattern.compile("MemTotal: *(\\d+) kB")
            .matcher(Files.isReadable(file) ? Files.readString(file) : "");
    return total.find() ? Long.parseLong(total.group(1)) * 1024 : 0;
  }

  /// Returns the options of a node or router.
  ///
  /// @param limited whether the memory is a container's limit, and so belongs to this process alone
  List<String> ofServer(boolean limited) {
    long memory = memoryBytes();
    return heapAndCollector(memory / (limited && memory >= GIB ? 2 : 4), cores(machine.cores()));
  }

  /// Returns the options of one of several processes that share this machine. They are rarely all
  /// busy at once, so each may use twice its share of the cores.
  public List<String> ofLocalMember(int processes) {
    int cores = localCores(processes);
    long heap = localHeapBytes(processes);
    List<String> options = new ArrayList<>(heapAndCollector(heap, cores));
    options.add("-XX:ActiveProcessorCount=" + cores);
    options.add("-XX:MaxDirectMemorySize=" + mebibytes(Math.max(128 * MIB, heap / 8)));
    if (options.contains(SERIAL) || given.contains(SERIAL)) {
      // The young generation grows only with a full collection. Without these options, a router
      // would keep a 10 MiB young generation and collect it too often.
      options.addAll(List.of("-Xms64m", "-XX:NewSize=40m"));
    }
    return List.copyOf(options);
  }

  private int localCores(int processes) {
    return cores(Math.min(machine.cores(), Math.max(2, 2 * machine.cores() / processes)));
  }

  /// Returns the heap of one of several processes that share this machine.
  public long localHeapBytes(int processes) {
    long share = Math.min(64 * MIB * localCores(processes), memoryBytes() / 4 / processes);
    return givenHeap().orElse(Math.max(256 * MIB, share));
  }

  private List<String> heapAndCollector(long defaultHeapBytes, int cores) {
    long heap =
        Math.max(
            givenHeap().orElse(Math.min(defaultHeapBytes, DEFAULT_HEAP_BYTES_MAX)),
            size("-Xms|-XX:InitialHeapSize=|-XX:MinHeapSize=").orElse(0L));
    List<String> options = new ArrayList<>();
    if (givenHeap().isEmpty()) {
      options.add("-Xmx" + mebibytes(heap));
    }
    if (last("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC").isEmpty()) {
      options.addAll(collector(heap, cores));
    }
    return List.copyOf(options);
  }

  private List<String> collector(long heapBytes, int cores) {
    if (heapBytes < G1_FROM_BYTES) {
      return List.of(SERIAL);
    }
    if (heapBytes > ZGC_ABOVE_BYTES) {
      // Most kernels have no huge pages for ZGC's shared memory, which is not worth a warning.
      return List.of("-XX:+UseZGC", "-Xlog:pagesize=off");
    }
    // In smaller regions every 1 MiB log entry or frame would be a humongous object.
    List<String> options = new ArrayList<>(List.of("-XX:+UseG1GC", "-XX:G1HeapRegionSize=4m"));
    if (last("(-Xmn|-XX:(Max)?NewSize|-XX:NewRatio).*").isEmpty()) {
      // G1 predicts pauses from past survival rates. When a large transaction begins, most of the
      // young generation suddenly survives, so only its size bounds that pause.
      options.add("-XX:MaxNewSize=" + mebibytes(Math.min(heapBytes / 4, 48 * MIB * cores)));
    }
    return options;
  }

  private Optional<Long> givenHeap() {
    return size("-Xmx|-XX:MaxHeapSize=")
        .or(() ->
            last("-XX:MaxRAMPercentage=(\\d+\\.?\\d*)")
                .map(percent -> (long) (memoryBytes() * Double.parseDouble(percent) / 100)));
  }

  private long memoryBytes() {
    return size("-XX:MaxRAM=").orElse(machine.memoryBytes());
  }

  private int cores(int otherwise) {
    return last("-XX:ActiveProcessorCount=([1-9]\\d{0,4})")
        .map(Integer::parseInt)
        .orElse(otherwise);
  }

  private Optional<Long> size(String names) {
    return last("(?:" + names + ")" + SIZE).map(JvmDefaults::bytes);
  }

  /// Returns the first group of the last option that matches.
  private Optional<String> last(String regex) {
    return given.reversed().stream()
        .map(Pattern.compile(regex)::matcher)
        .filter(Matcher::matches)
        .map(option -> option.group(1))
        .findFirst();
  }

  private static long bytes(String size) {
    int unit = "kmgt".indexOf(size.toLowerCase(Locale.ROOT).charAt(size.length() - 1)) + 1;
    return Long.parseLong(unit == 0 ? size : size.substring(0, size.length() - 1)) << (10 * unit);
  }

  private static String mebibytes(long bytes) {
    return Math.ceilDiv(bytes, MIB) + "m";
  }
}
