package io.halcyon.bench;

import io.halcyon.rpc.tls.Tls;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A subcommand that connects to routers. The command that mounts {@link BenchCommand} owns the TLS
/// options, and adds them to each such subcommand.
interface RouterClientCommand {
  /// @param tls returns the configuration that the parsed options describe; null without TLS
  void useTls(Supplier<@Nullable Tls> tls);
}
