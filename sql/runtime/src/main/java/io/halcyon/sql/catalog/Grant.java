package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import java.util.Set;

/// One role's ownership of, and privileges on, one object; see {@link RoleDescriptor}.
public record Grant(
    int role,
    int object,
    boolean owns,
    Set<Privilege> privileges,
    Set<Privilege> forgone,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<AclEntry> entries) {
  public Grant {
    privileges = Set.copyOf(privileges);
    forgone = Set.copyOf(forgone);
    entries = entries == null ? Set.of() : Set.copyOf(entries);
  }

  public static Grant none(int role, int object) {
    return new Grant(role, object, false, Set.of(), Set.of(), Set.of());
  }

  /// Returns whether this grant allows everything that another allows.
  public boolean includes(Grant other) {
    return (owns || !other.owns)
        && privileges.containsAll(other.privileges)
        && entries.containsAll(other.entries)
        && other.forgone.containsAll(forgone);
  }
}
