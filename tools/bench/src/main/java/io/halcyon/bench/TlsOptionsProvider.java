package io.halcyon.bench;

import io.halcyon.rpc.tls.Tls;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// The TLS options for connections to routers. The command that mounts {@link BenchCommand} already
/// has them for its other subcommands, and supplies them as a picocli mixin.
public interface TlsOptionsProvider {
  /// Returns the TLS configuration; null if TLS is not requested.
  @Nullable Tls open();

  /// Returns the TLS configuration of a command; null if TLS is not requested or the command has no
  /// such options.
  static @Nullable Tls of(CommandSpec command) {
    for (CommandSpec mixin : command.mixins().values()) {
      if (mixin.userObject() instanceof TlsOptionsProvider options) {
        return options.open();
      }
    }
    return null;
  }
}
