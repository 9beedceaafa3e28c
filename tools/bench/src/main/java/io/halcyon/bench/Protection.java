package io.halcyon.bench;

import io.halcyon.rpc.tls.Tls;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// Options that say how connections with routers are protected. Whoever mounts {@link BenchCommand}
/// has them for its other commands, and lends them as a picocli mixin.
public interface Protection {
  /// Returns the protection; null if none is asked for.
  @Nullable Tls open();

  /// Returns what a command's options ask for; null if nothing, or if it has none of them.
  static @Nullable Tls of(CommandSpec command) {
    for (CommandSpec mixin : command.mixins().values()) {
      if (mixin.userObject() instanceof Protection options) {
        return options.open();
      }
    }
    return null;
  }
}
