package io.halcyon.rpc.monitor;

import com.sun.management.OperatingSystemMXBean;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.rpc.tls.Tls;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a server's use of CPU, memory and disk. Thread-safe; not for event loops.
///
/// @param directory where the process writes: a node's data or a router's spill files
public record ProcessResources(Path directory) {
  private static final Logger log = LoggerFactory.getLogger(ProcessResources.class);
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s*(\\d+) kB");

  /// Registers values that are read at each scrape.
  public interface Gauges {
    void gauge(String name, String description, DoubleSupplier value);
  }

  /// Registers the gauges that have the same names on nodes and routers.
  public void register(Gauges gauges, @Nullable Tls tls, PhysicalClock clock) {
    gauges.gauge(
        "halcyon.disk.free.bytes",
        "Usable space on the volume of a node's data or a router's spill files",
        this::diskFreeBytes);
    gauges.gauge(
        "halcyon.disk.capacity.bytes",
        "Used and usable space on the volume of a node's data or a router's spill files",
        this::diskCapacityBytes);
    gauges.gauge(
        "halcyon.memory.resident.bytes",
        "Resident memory of the process; 0 except on Linux",
        ProcessResources::residentBytes);
    gauges.gauge(
        "halcyon.certificate.expiry.seconds",
        "Time until the server's certificate or one of its issuers expires; +Inf without TLS",
        () ->
            Optional.ofNullable(tls)
                .flatMap(Tls::certificateExpiry)
                .map(expiry -> (expiry.toEpochMilli() - clock.wallMillis()) / 1000.0)
                .orElse(Double.POSITIVE_INFINITY));
  }

  long diskFreeBytes() {
    return volume().getUsableSpace();
  }

  public long diskUsedBytes() {
    File volume = volume();
    return volume.getTotalSpace() - volume.getFreeSpace();
  }

  /// Leaves out the free space that this process may not use, as the percentage of `df` does.
  public long diskCapacityBytes() {
    return diskUsedBytes() + diskFreeBytes();
  }

  /// A spill directory may not exist before the first spill.
  private File volume() {
    File existing = directory.toFile().getAbsoluteFile();
    while (!existing.exists() && existing.getParentFile() != null) {
      existing = existing.getParentFile();
    }
    return existing;
  }

  static long cpuNanos() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? system.getProcessCpuTime()
        : 0;
  }

  static long heapBytes() {
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  /// Returns 0 if the operating system does not report it.
  static long residentBytes() {
    try {
      Matcher line = RESIDENT.matcher(Files.readString(STATUS, StandardCharsets.ISO_8859_1));
      return line.find() ? Long.parseLong(line.group(1)) * 1024 : 0;
    } catch (IOException e) {
      log.atTrace().setCause(e).log("resident memory is unknown");
      return 0;
    }
  }
}
