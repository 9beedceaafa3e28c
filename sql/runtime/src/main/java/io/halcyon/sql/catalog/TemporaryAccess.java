package io.halcyon.sql.catalog;

import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import java.util.List;

/// Who owns and may use a temporary relation. Roles do not list this, since they are stored and all
/// sessions see them.
///
/// @param shared whether every role of the session may use its rows and values
public record TemporaryAccess(boolean shared, List<Grant> grants) {
  public static final TemporaryAccess NONE = new TemporaryAccess(false, List.of());

  public TemporaryAccess {
    grants = List.copyOf(grants);
  }

  /// Returns whether a privilege needs no grant. Those that attach code to a table always do.
  public boolean allowsEverybody(Privilege privilege) {
    return shared && privilege != Privilege.REFERENCES && privilege != Privilege.TRIGGER;
  }
}
