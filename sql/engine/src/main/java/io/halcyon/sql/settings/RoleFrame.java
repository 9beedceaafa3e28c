package io.halcyon.sql.settings;

import io.halcyon.sql.context.SecurityContext;
import org.jspecify.annotations.Nullable;

/// One call of {@link Settings#runAs}. Two calls differ even if their contexts are equal.
/// Immutable.
public final class RoleFrame {
  final SecurityContext context;
  private final @Nullable RoleFrame outer;
  private final int depth;

  RoleFrame(SecurityContext context, @Nullable RoleFrame outer) {
    this.context = context;
    this.outer = outer;
    this.depth = outer == null ? 0 : outer.depth + 1;
  }

  /// Returns the innermost call that is or encloses both; null if there is none.
  static @Nullable RoleFrame common(@Nullable RoleFrame one, @Nullable RoleFrame other) {
    while (one != null && other != null && one != other) {
      if (one.depth > other.depth) {
        one = one.outer;
      } else {
        other = other.outer;
      }
    }
    return one == other ? one : null;
  }
}
