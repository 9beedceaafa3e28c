package io.halcyon.core.runtime;

import java.util.IdentityHashMap;

/// Maps for the way of every request. Stateless.
public final class Maps {
  private Maps() {}

  /// Returns a map by identity that mostly stays empty. Unlike other maps it makes its table at
  /// once, by default of 272 bytes: those were a sixth of all that a short select allocated.
  public static <K, V> IdentityHashMap<K, V> fewByIdentity() {
    return new IdentityHashMap<>(1);
  }
}
