package io.halcyon.cluster;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;

/// Accepts the connections that [InMemorySocketFactory] makes to its name. Thread-safe.
final class InMemoryListener extends ServerSocket {
  private static final Map<String, InMemoryListener> OPEN = new ConcurrentHashMap<>();

  private final String name;
  private final Queue<Socket> backlog = new ArrayDeque<>();

  private InMemoryListener(String name) throws IOException {
    this.name = name;
  }

  static InMemoryListener open(String name) throws IOException {
    InMemoryListener listener = new InMemoryListener(name);
    OPEN.put(name, listener);
    return listener;
  }

  static InMemorySocket connect(String name) throws SocketException {
    InMemoryListener listener = OPEN.get(name);
    if (listener == null) {
      throw new ConnectException(name + " has stopped");
    }
    return listener.connect();
  }

  private synchronized InMemorySocket connect() throws SocketException {
    Pipe toServer = new Pipe();
    Pipe toClient = new Pipe();
    backlog.add(new InMemorySocket(toServer, toClient));
    notifyAll();
    return new InMemorySocket(toClient, toServer);
  }

  @Override
  public synchronized Socket accept() throws IOException {
    try {
      while (backlog.isEmpty()) {
        if (!OPEN.containsKey(name)) {
          throw new SocketException("Socket closed");
        }
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
    return backlog.remove();
  }

  @Override
  public int getLocalPort() {
    return 0;
  }

  @Override
  public synchronized void close() {
    OPEN.remove(name);
    notifyAll();
  }
}
