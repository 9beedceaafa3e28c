package io.halcyon.node.sharding;

import com.sun.management.OperatingSystemMXBean;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.v1.MachineLoad;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports which machine a node runs on, and how busy its CPUs are. Thread-safe.
public final class MachineSampler {
  private static final Logger log = LoggerFactory.getLogger(MachineSampler.class);

  /// The same in all containers and network namespaces of one Linux kernel.
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  /// The JVM measures from its previous reading, and a short interval is mostly noise.
  private static final long INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

  private final String id;
  private final PhysicalClock clock;
  private long nextNanos; // guarded by this
  private double cpu; // guarded by this

  /// @param rpcAddress `host:port`; its host stands for the machine where there is no boot ID
  public MachineSampler(String rpcAddress, PhysicalClock clock) {
    this.id = bootId().orElse(rpcAddress.substring(0, rpcAddress.lastIndexOf(':')));
    this.clock = clock;
    this.nextNanos = clock.monotonicNanos();
  }

  private static Optional<String> bootId() {
    try {
      return Optional.of(Files.readString(BOOT_ID).strip());
    } catch (IOException e) {
      log.atDebug().setCause(e).log("no boot ID: machines are identified by address");
      return Optional.empty();
    }
  }

  /// Returns the recent load; empty if the JVM cannot measure it.
  public synchronized Optional<MachineLoad> sample() {
    long now = clock.monotonicNanos();
    if (now - nextNanos >= 0) {
      nextNanos = now + INTERVAL_NANOS;
      cpu =
          ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
              ? system.getCpuLoad()
              : -1;
    }
    return cpu >= 0
        ? Optional.of(MachineLoad.newBuilder().setId(id).setCpu(cpu).build())
        : Optional.empty();
  }
}
