package io.halcyon.integration.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/// Stands between a command and its servers, and ends all its connections once a server has
/// answered a chosen statement. To the servers, the command has crashed.
///
/// It counts the statements that commit a change. A crash after any other leaves the same state as
/// one after the last of those. It reads only the simple query protocol, without TLS.
final class CrashingProxy implements AutoCloseable {
  private static final Pattern READS =
      Pattern.compile("(?is)\\s*(select|show|set|reset|with|copy|rollback|begin)\\b.*");
  private static final Pattern CHANGES =
      Pattern.compile("(?s).*(setval\\(|_replication_slot\\(|; drop trigger).*");

  private final AtomicInteger remaining;
  private final List<Closeable> sockets = new CopyOnWriteArrayList<>();
  private volatile String last = "";

  CrashingProxy(int changes) {
    this.remaining = new AtomicInteger(changes);
  }

  /// Returns the statement after which it has crashed; empty if the command ended before.
  String last() {
    return last;
  }

  /// Returns a port on loopback that leads to this one.
  int forward(int port) throws IOException {
    ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    sockets.add(listener);
    pump(
        listener,
        () -> {
          while (!listener.isClosed()) {
            connect(listener.accept(), new Socket(InetAddress.getLoopbackAddress(), port));
          }
        });
    return listener.getLocalPort();
  }

  private void connect(Socket client, Socket server) throws IOException {
    sockets.addAll(List.of(client, server));
    client.setTcpNoDelay(true);
    server.setTcpNoDelay(true);
    pump(
        server,
        () -> requests(new DataInputStream(client.getInputStream()), server.getOutputStream()));
    pump(client, () -> answers(server.getInputStream(), client.getOutputStream()));
  }

  private void requests(DataInputStream in, OutputStream out) throws IOException {
    int startup = in.readInt();
    out.write(ByteBuffer.allocate(startup).putInt(startup).put(in.readNBytes(startup - 4)).array());
    boolean inTransaction = false;
    for (int type = in.read(); type >= 0; type = in.read()) {
      int length = in.readInt();
      byte[] body = in.readNBytes(length - 4);
      String sql = type == 'Q' ? new String(body, 0, body.length - 1, UTF_8) : "select";
      inTransaction = sql.startsWith("begin") || (inTransaction && !sql.matches("commit|rollback"));
      if (!inTransaction && isChange(sql) && remaining.decrementAndGet() == 0) {
        last = sql;
      }
      out.write(ByteBuffer.allocate(length + 1).put((byte) type).putInt(length).put(body).array());
    }
  }

  /// No command reads the beats of another.
  private static boolean isChange(String sql) {
    return !sql.contains("halcyon_migration.heartbeat")
        && (!READS.matcher(sql).matches() || CHANGES.matcher(sql).matches());
  }

  private void answers(InputStream in, OutputStream out) throws IOException {
    byte[] buffer = new byte[8192];
    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
      if (!last.isEmpty()) {
        close();
        return;
      }
      out.write(buffer, 0, count);
    }
  }

  private interface Transfer {
    void run() throws IOException;
  }

  private static void pump(Closeable destination, Transfer transfer) {
    Thread.ofVirtual()
        .start(() -> {
          try (destination) {
            transfer.run();
          } catch (IOException _) {
            // A closed socket ends the transfer, and the other end sees that.
          }
        });
  }

  @Override
  public void close() {
    for (Closeable socket : sockets) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
