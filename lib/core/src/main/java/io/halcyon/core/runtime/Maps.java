package io.halcyon.core.runtime;

import java.util.IdentityHashMap;

/// Map factories for the request hot path. Stateless.
public final class Maps {
  private Maps() {}

  /// Returns a minimal identity map, for maps that usually stay empty. Unlike other maps, an
  /// identity map allocates its table eagerly (272 bytes by default), which is significant for a
  /// short query.
  public static <K, V> IdentityHashMap<K, V> fewByIdentity() {
    return new IdentityHashMap<>(1);
  }
}
