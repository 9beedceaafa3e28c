package io.halcyon.cli.sql;

import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;

/// The state that a script's commands set for the rest of the run. Not thread-safe.
final class ScriptState {
  private final Variables variables = new Variables();
  private final ClientEncoding encoding;
  private @Nullable String restrictionKey;

  ScriptState(Charset encoding, boolean stopOnError) {
    this.encoding = new ClientEncoding(encoding);
    variables.set(Variables.ON_ERROR_STOP, stopOnError ? "on" : "off");
  }

  Variables variables() {
    return variables;
  }

  ClientEncoding encoding() {
    return encoding;
  }

  /// Refuses backslash commands until the key is given again. A dump does this so that text from
  /// its database cannot read or write files.
  void restrict(String key) {
    restrictionKey = key;
  }

  /// @throws IllegalArgumentException if it is not the key of the restriction
  void unrestrict(String key) {
    if (!key.equals(restrictionKey)) {
      throw new IllegalArgumentException(isRestricted() ? "wrong key" : "nothing is restricted");
    }
    restrictionKey = null;
  }

  boolean isRestricted() {
    return restrictionKey != null;
  }

  /// @throws IllegalArgumentException if a restriction forbids the command
  void requireAllowed(String command) {
    if (isRestricted() && !command.equals("\\unrestrict")) {
      throw new IllegalArgumentException("after \\restrict, only \\unrestrict is allowed");
    }
  }
}
