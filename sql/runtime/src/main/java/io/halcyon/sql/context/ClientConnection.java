package io.halcyon.sql.context;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// The connection over which a session is served: its two ends, and the text that it is running.
/// Owned by the session's thread, except {@link #application}.
public final class ClientConnection {
  private final @Nullable InetSocketAddress client;
  private final @Nullable InetSocketAddress server;
  private @Nullable String query;
  private volatile String application = "";

  /// The addresses are null unless the connection is over TCP.
  public ClientConnection(@Nullable InetSocketAddress client, @Nullable InetSocketAddress server) {
    this.client = client;
    this.server = server;
  }

  /// Returns the connection of a session that has no client on the network.
  public static ClientConnection local() {
    return new ClientConnection(null, null);
  }

  public @Nullable InetSocketAddress client() {
    return client;
  }

  public @Nullable InetSocketAddress server() {
    return server;
  }

  /// Returns the whole text in which the client sent the running statement; null if none runs.
  public @Nullable String query() {
    return query;
  }

  public void setQuery(@Nullable String text) {
    query = text;
  }

  /// Returns the `application_name` with which the last statement began, or that the session has
  /// while it is idle. Any thread may call it.
  public String application() {
    return application;
  }

  public void setApplication(String name) {
    // The name rarely changes, and a volatile read costs less than a write.
    if (!name.equals(application)) {
      application = name;
    }
  }
}
