package io.halcyon.sql.kernel;

import io.halcyon.sql.context.ClientConnection;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.scalar.NetworkText;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// The functions that describe the client's connection. They are NULL where there is none, as in
/// PostgreSQL's background workers.
final class ConnectionFunctions {
  private ConnectionFunctions() {}

  static void define(KernelTable table) {
    table.any("current_query", (_, session) -> of(session).query());
    table.any("inet_client_addr", (_, session) -> address(of(session).client()));
    table.any("inet_client_port", (_, session) -> port(of(session).client()));
    table.any("inet_server_addr", (_, session) -> address(of(session).server()));
    table.any("inet_server_port", (_, session) -> port(of(session).server()));
  }

  private static ClientConnection of(SessionContext session) {
    return session.services().identity().connection();
  }

  private static @Nullable Bytes address(@Nullable InetSocketAddress end) {
    // An inet has no place for the zone of an IPv6 address.
    return end == null
        ? null
        : NetworkText.read(Types.INET, end.getAddress().getHostAddress().replaceFirst("%.*", ""));
  }

  private static @Nullable Integer port(@Nullable InetSocketAddress end) {
    return end == null ? null : end.getPort();
  }
}
