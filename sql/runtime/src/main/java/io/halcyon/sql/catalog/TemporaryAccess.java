package io.halcyon.sql.catalog;

import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import java.util.List;

/// The owner of a temporary relation or function, and the privileges on it. Role descriptors do not
/// list these, because roles are stored and visible to all sessions.
///
/// @param shared whether every role of the session may use its rows and values
public record TemporaryAccess(boolean shared, List<Grant> grants) {
  public static final TemporaryAccess NONE = new TemporaryAccess(false, List.of());

  public TemporaryAccess {
    grants = List.copyOf(grants);
  }

  /// Returns whether a privilege needs no grant. Privileges that attach code to a table always need
  /// one, and functions have their own default.
  public boolean allowsEverybody(Privilege privilege) {
    return shared
        && privilege != Privilege.EXECUTE
        && privilege != Privilege.REFERENCES
        && privilege != Privilege.TRIGGER;
  }
}
