package io.halcyon.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.runtime.Randomness;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.jspecify.annotations.Nullable;

/// Allocates loopback ports for servers that start later and may restart.
///
/// An allocated port is not bound. To keep other processes from taking it, it lies below the
/// ephemeral port range, in a block that belongs to this process. The process claims a block by
/// binding its first port until it exits. A port is reused only after all others in the block.
///
/// Thread-safe.
public final class FreePorts {
  private static final int FROM = 20_000;
  private static final int BLOCKS = 30;
  private static final int BLOCK_PORTS = 400;

  @GuardedBy("FreePorts.class")
  private static @Nullable ServerSocket block;

  @GuardedBy("FreePorts.class")
  private static int next = Randomness.unseeded().nextInt(BLOCK_PORTS);

  private FreePorts() {}

  /// Returns a port that is free at this moment.
  ///
  /// @throws IllegalStateException if there is none
  public static synchronized int take() {
    if (block == null) {
      block = claimBlock();
    }
    for (int tries = 0; tries < BLOCK_PORTS; tries++) {
      next = (next + 1) % BLOCK_PORTS;
      if (isFree(block.getLocalPort() + next)) {
        return block.getLocalPort() + next;
      }
    }
    throw new IllegalStateException("no free port from " + block.getLocalPort() + " on");
  }

  private static ServerSocket claimBlock() {
    int first = Randomness.unseeded().nextInt(BLOCKS);
    IOException taken = null;
    for (int i = 0; i < BLOCKS; i++) {
      try {
        return bind(FROM + (first + i) % BLOCKS * BLOCK_PORTS);
      } catch (IOException e) {
        taken = e;
      }
    }
    throw new IllegalStateException("too many processes take ports from " + FROM + " on", taken);
  }

  /// Returns whether a port can be bound at this moment.
  public static boolean isFree(int port) {
    try (ServerSocket socket = bind(port)) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  private static ServerSocket bind(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
