package io.halcyon.chaos.cluster;

import io.halcyon.chaos.cluster.Network.Link;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// The file through which server processes learn the faults of their links. Each server's {@link
/// LinkFollower} applies it, and then acknowledges its version in a file beside it. The faults
/// therefore need no privileges, and survive a server's restart.
///
/// The lines are `version N`, `address HOST:PORT SERVER`, `cut FROM TO` and `delay FROM TO LEAST
/// JITTER`, in nanoseconds. An acknowledgement is `VERSION DELAYED-COUNT`. One writer at a time.
public record LinkFile(Path path) {
  /// The system property that makes a server follow a file: `SERVER,PATH`.
  static final String PROPERTY = "halcyon.links";

  private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

  /// @param owners the server that listens on each `host:port`
  record Content(long version, Map<String, ServerId> owners, LinkFaults faults) {}

  /// Returns the JVM flag that makes a server follow this file.
  public String jvmFlag(ServerId server) {
    return "-D" + PROPERTY + "=" + server + "," + path.toAbsolutePath();
  }

  /// Replaces the faults.
  ///
  /// @param owners the server that listens on each `host:port`
  /// @return the version to pass to {@link #awaitApplied}
  public long write(LinkFaults faults, Map<String, ServerId> owners) throws IOException {
    long version = Randomness.identity();
    StringBuilder text = new StringBuilder("version " + version + "\n");
    owners.forEach((address, server) -> text.append("address " + address + " " + server + "\n"));
    faults.cut().forEach(link -> text.append("cut " + names(link) + "\n"));
    faults
        .delays()
        .forEach((link, delay) -> {
          String nanos = delay.least().toNanos() + " " + delay.jitter().toNanos();
          text.append("delay " + names(link) + " " + nanos + "\n");
        });
    replace(path, text.toString());
    return version;
  }

  /// Without fsync, which would lengthen the faults. They need not survive a crash of the machine.
  private static void replace(Path file, String text) throws IOException {
    Path aside = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), text);
    Files.move(aside, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static String names(Link link) {
    return link.from() + " " + link.to();
  }

  /// Returns the faults; none if there is no file.
  public LinkFaults faults() throws IOException {
    return parse(text()).faults();
  }

  String text() throws IOException {
    return textOf(path);
  }

  private static String textOf(Path file) throws IOException {
    try {
      return Files.readString(file);
    } catch (NoSuchFileException _) {
      return "";
    }
  }

  Content parse(String text) throws IOException {
    long version = 0;
    Map<String, ServerId> owners = new HashMap<>();
    Set<Link> cut = new HashSet<>();
    Map<Link, LinkFaults.Delay> delays = new HashMap<>();
    for (String line : text.lines().toList()) {
      List<String> words = List.of(line.split(" ", -1));
      try {
        switch (words.getFirst()) {
          case "version" -> version = Long.parseLong(words.get(1));
          case "address" -> owners.put(words.get(1), ServerId.parse(words.get(2)));
          case "cut" -> cut.add(link(words));
          case "delay" ->
              delays.put(
                  link(words), new LinkFaults.Delay(nanos(words.get(3)), nanos(words.get(4))));
          default -> throw new IllegalArgumentException("unknown keyword");
        }
      } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
        throw new IOException(path + " has an invalid line: " + line, e);
      }
    }
    return new Content(version, owners, new LinkFaults(cut, delays));
  }

  private static Link link(List<String> words) {
    return new Link(ServerId.parse(words.get(1)), ServerId.parse(words.get(2)));
  }

  private static Duration nanos(String word) {
    return Duration.ofNanos(Long.parseUnsignedLong(word));
  }

  void acknowledge(ServerId server, long version, long delayedCount) throws IOException {
    replace(acknowledgement(server), version + " " + delayedCount);
  }

  /// Removes a server's acknowledgement, before its next start.
  void forget(ServerId server) throws IOException {
    Files.deleteIfExists(acknowledgement(server));
  }

  /// Returns false for a server that has yet to read this file for the first time, and so has no
  /// connections.
  boolean isFollowedBy(ServerId server) {
    return Files.exists(acknowledgement(server));
  }

  private Path acknowledgement(ServerId server) {
    return path.resolveSibling(path.getFileName() + "." + server);
  }

  /// Waits until a server has applied a version. One that does not run applies it when it does.
  ///
  /// @return how many socket operations the server's process had delayed by then; empty if it does
  ///   not run
  /// @throws IllegalStateException if the wait times out
  public Optional<Long> awaitApplied(
      ServerId server, long version, BooleanSupplier runs, Duration timeout) throws IOException {
    long deadline = SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos();
    String prefix = version + " ";
    while (runs.getAsBoolean()) {
      String acknowledged = textOf(acknowledgement(server));
      if (acknowledged.startsWith(prefix)) {
        return Optional.of(Long.parseLong(acknowledged.substring(prefix.length())));
      }
      if (SystemClock.INSTANCE.monotonicNanos() - deadline >= 0) {
        throw new IllegalStateException(
            server + " has not applied the network faults after " + timeout.toSeconds() + " s");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return Optional.empty();
  }
}
