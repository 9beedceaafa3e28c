package io.halcyon.core.command;

import org.jspecify.annotations.Nullable;

/// A transaction's write of a key, linked to its earlier writes of that key. Immutable.
public interface Versioned<W extends Versioned<W>> {
  long command();

  @Nullable W older();

  W withOlder(@Nullable W older);

  /// Returns the version that a read as of a command sees; null if there is none.
  static <W extends Versioned<W>> @Nullable W asOf(@Nullable W newest, long command) {
    W write = newest;
    while (write != null && write.command() >= command) {
      write = write.older();
    }
    return write;
  }
}
