package io.halcyon.router.subscription;

import io.halcyon.sql.subscription.ConnectionString;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A socket that counts the bytes that it receives, because the driver hides the keepalive messages
/// that show that a source is alive.
final class SourceSocket extends Socket {
  private static final Logger log = LoggerFactory.getLogger(SourceSocket.class);
  private static final int PROBE_MILLIS_MAX = 2_000;

  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicLong received;
  private final int connectMillisMax;

  SourceSocket(AtomicLong received, int connectMillisMax) {
    this.received = received;
    this.connectMillisMax = connectMillisMax;
  }

  /// The driver passes the time that is left for all hosts.
  @Override
  public void connect(SocketAddress endpoint, int timeoutMillis) throws IOException {
    super.connect(endpoint, Math.min(timeoutMillis, connectMillisMax));
  }

  /// Sets the times of TCP keepalive, which alone notices a lost source during a query or a copy.
  void configureKeepAlive(ConnectionString connection) throws IOException {
    set(ExtendedSocketOptions.TCP_KEEPIDLE, connection.get("keepalives_idle", "30"));
    set(ExtendedSocketOptions.TCP_KEEPINTERVAL, connection.get("keepalives_interval", "10"));
    set(ExtendedSocketOptions.TCP_KEEPCOUNT, connection.get("keepalives_count", "3"));
  }

  /// Zero means the system's default.
  private void set(SocketOption<Integer> option, String digits) throws IOException {
    int value = Integer.parseInt(digits);
    if (value > 0 && supportedOptions().contains(option)) {
      setOption(option, value);
    }
  }

  /// From now on, resets the connection if it stays silent after a partition has healed.
  void resetAfterPartition() {
    if (isConnected() && !isClosed()) {
      Thread.ofVirtual().name("halcyon-subscription-link").start(this::awaitHealing);
    }
  }

  private void awaitHealing() {
    HealingDetector detector = new HealingDetector(received::get, this::connectsAgain);
    try {
      while (!closed.await(detector.pause().toMillis(), TimeUnit.MILLISECONDS)) {
        if (detector.check()) {
          setSoLinger(true, 0);
          close();
        }
      }
    } catch (IOException e) {
      log.atDebug().addKeyValue("problem", e.getMessage()).log("a source's socket was not reset");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean connectsAgain() {
    try (Socket probe = new Socket()) {
      probe.connect(getRemoteSocketAddress(), PROBE_MILLIS_MAX);
      return true;
    } catch (IOException unreachable) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    closed.countDown();
    super.close();
  }

  @Override
  public InputStream getInputStream() throws IOException {
    return new FilterInputStream(super.getInputStream()) {
      @Override
      public int read() throws IOException {
        int value = in.read();
        received.addAndGet(value < 0 ? 0 : 1);
        return value;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = in.read(bytes, offset, length);
        received.addAndGet(Math.max(0, count));
        return count;
      }
    };
  }
}
