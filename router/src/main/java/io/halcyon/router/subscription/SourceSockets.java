package io.halcyon.router.subscription;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.SocketFactory;

/// Gives the driver the sockets of the source that is connecting. The driver creates this class by
/// its name, on the connecting thread, and asks only for unconnected sockets.
public final class SourceSockets extends SocketFactory {
  static final ScopedValue<PostgresSource> CONNECTING = ScopedValue.newInstance();

  private final PostgresSource source = CONNECTING.get();

  @Override
  public Socket createSocket() throws IOException {
    return source.newSocket();
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw onlyUnconnected();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    throw onlyUnconnected();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    throw onlyUnconnected();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    throw onlyUnconnected();
  }

  private static IOException onlyUnconnected() {
    return new IOException("the driver must connect its sockets itself");
  }
}
