package io.halcyon.sql.catalog;

import java.util.List;

/// The owner of a temporary relation or function, and the privileges on it. Role descriptors do not
/// list these, because roles are stored and visible to all sessions.
public record TemporaryAccess(List<Grant> grants) {
  public static final TemporaryAccess NONE = new TemporaryAccess(List.of());

  public TemporaryAccess {
    grants = List.copyOf(grants);
  }
}
