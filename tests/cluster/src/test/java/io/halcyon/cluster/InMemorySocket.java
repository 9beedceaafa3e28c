package io.halcyon.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketOption;
import java.util.Set;
import java.util.function.UnaryOperator;

/// One end of a connection within this JVM. It is connected from the start, and ignores TCP's
/// options.
final class InMemorySocket extends Socket {
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final int BUFFER_BYTES = 64 << 10;

  private final Pipe in;
  private final Pipe out;
  private volatile int timeoutMillis;
  private volatile boolean closed;
  private volatile UnaryOperator<OutputStream> outputFilter = UnaryOperator.identity();

  InMemorySocket(Pipe in, Pipe out) throws SocketException {
    super((SocketImpl) null);
    this.in = in;
    this.out = out;
  }

  @Override
  public InputStream getInputStream() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = in.read(bytes, offset, length, timeoutMillis);
        if (closed) {
          throw new SocketException("Socket closed");
        }
        return count;
      }

      @Override
      public int available() {
        return in.available();
      }
    };
  }

  void filterOutput(UnaryOperator<OutputStream> filter) {
    outputFilter = filter;
  }

  @Override
  public OutputStream getOutputStream() {
    return outputFilter.apply(unfilteredOutput());
  }

  private OutputStream unfilteredOutput() {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        if (closed) {
          throw new SocketException("Socket closed");
        }
        out.write(bytes, offset, length);
      }
    };
  }

  @Override
  public void shutdownInput() {
    in.close();
  }

  @Override
  public void close() {
    closed = true;
    in.close();
    out.close();
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public boolean isConnected() {
    return true;
  }

  @Override
  public void setSoTimeout(int millis) {
    timeoutMillis = millis;
  }

  @Override
  public int getSoTimeout() {
    return timeoutMillis;
  }

  @Override
  public void setTcpNoDelay(boolean on) {}

  @Override
  public boolean getTcpNoDelay() {
    return true;
  }

  @Override
  public void setKeepAlive(boolean on) {}

  @Override
  public boolean getKeepAlive() {
    return false;
  }

  @Override
  public Set<SocketOption<?>> supportedOptions() {
    return Set.of();
  }

  @Override
  public int getSendBufferSize() {
    return BUFFER_BYTES;
  }

  @Override
  public int getReceiveBufferSize() {
    return BUFFER_BYTES;
  }

  @Override
  public InetAddress getInetAddress() {
    return ADDRESS.getAddress();
  }

  @Override
  public InetAddress getLocalAddress() {
    return ADDRESS.getAddress();
  }

  @Override
  public SocketAddress getRemoteSocketAddress() {
    return ADDRESS;
  }

  @Override
  public SocketAddress getLocalSocketAddress() {
    return ADDRESS;
  }

  @Override
  public String toString() {
    return "in-memory socket";
  }
}
