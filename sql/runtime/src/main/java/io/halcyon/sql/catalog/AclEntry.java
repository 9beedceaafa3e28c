package io.halcyon.sql.catalog;

import io.halcyon.sql.catalog.RoleDescriptor.Privilege;

/// One privilege of a role on an object or a column. Built-in functions and types have no
/// descriptors, and their privileges differ by database, so they count as columns of a database.
///
/// @param grantor id of a role, or {@link #OWNER}
/// @param column its `attnum`, the OID of a built-in object, or {@link #WHOLE}
/// @param grantable whether the role has the grant option
public record AclEntry(int grantor, int column, Privilege privilege, boolean grantable) {
  /// The grantor id that stands for the object's current owner.
  public static final int OWNER = 0;

  /// The column number that stands for the whole object.
  public static final int WHOLE = 0;

  /// Returns a privilege on a whole object from its owner, without the grant option.
  public static AclEntry plain(Privilege privilege) {
    return new AclEntry(OWNER, WHOLE, privilege, false);
  }

  /// Returns whether this entry grants a privilege on a column, or on the {@link #WHOLE} object.
  public boolean covers(Privilege wanted, int wantedColumn) {
    return privilege == wanted && (column == WHOLE || column == wantedColumn);
  }
}
