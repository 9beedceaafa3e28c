package io.halcyon.integration.sql;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import javax.net.SocketFactory;

/// Makes pgjdbc end its statements as other drivers do, with another message in front of Sync.
public final class SyncPrefixSockets extends SocketFactory {
  private static final byte[] SYNC = {'S', 0, 0, 0, 4};

  /// What a driver sends between Execute and Sync.
  enum Prefix {
    NONE(""),
    CLOSE("C\0\0\0\6P\0"),
    FLUSH("H\0\0\0\4");

    private final String message;

    Prefix(String message) {
      this.message = message;
    }

    /// Returns the options of a JDBC URL, with their leading `&`.
    String options() {
      return "&sslmode=disable&socketFactory=%s&socketFactoryArg=%s"
          .formatted(SyncPrefixSockets.class.getName(), this);
    }
  }

  private final Prefix prefix;

  public SyncPrefixSockets(String prefix) {
    this.prefix = Prefix.valueOf(prefix);
  }

  @Override
  public Socket createSocket() {
    return new Socket() {
      @Override
      public OutputStream getOutputStream() throws IOException {
        return withPrefix(super.getOutputStream());
      }
    };
  }

  /// The driver flushes after each Sync.
  private OutputStream withPrefix(OutputStream socket) {
    return new ByteArrayOutputStream() {
      @Override
      public void flush() throws IOException {
        int sync = count - SYNC.length;
        boolean ends = sync >= 0 && Arrays.equals(buf, sync, count, SYNC, 0, SYNC.length);
        socket.write(
            ends
                ? ByteBuffer.allocate(count + prefix.message.length())
                    .put(buf, 0, sync)
                    .put(prefix.message.getBytes(StandardCharsets.US_ASCII))
                    .put(SYNC)
                    .array()
                : toByteArray());
        reset();
      }
    };
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw notUsed();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    throw notUsed();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    throw notUsed();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    throw notUsed();
  }

  private static IOException notUsed() {
    return new IOException("pgjdbc connects its sockets itself");
  }
}
