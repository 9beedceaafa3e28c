package io.halcyon.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.SocketFactory;

/// Connects pgjdbc to a [TestRouter]. The driver creates it from the router's JDBC URL.
public class InMemorySocketFactory extends SocketFactory {
  private final String listener;

  public InMemorySocketFactory(String listener) {
    this.listener = listener;
  }

  @Override
  public Socket createSocket() throws IOException {
    InMemorySocket socket = InMemoryListener.connect(listener);
    socket.filterOutput(this::filter);
    return socket;
  }

  /// Returns the stream to which the driver writes.
  protected OutputStream filter(OutputStream socket) {
    return socket;
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return createSocket();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return createSocket();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    return createSocket();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    return createSocket();
  }
}
