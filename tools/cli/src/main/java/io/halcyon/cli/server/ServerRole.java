package io.halcyon.cli.server;

import java.util.Locale;

/// The kinds of server, each with its own group of settings.
enum ServerRole {
  NODE,
  ROUTER;

  /// Returns the key prefix of this role's settings.
  String group() {
    return name().toLowerCase(Locale.ROOT);
  }
}
