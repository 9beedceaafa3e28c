package io.halcyon.sql.auth.check;

import io.halcyon.sql.catalog.RoleDescriptor.Privilege;

/// A statement's access to a table, view or function, with the privilege that it needs.
///
/// @param relation the schema-qualified name
public record TableUse(Privilege privilege, String relation) {}
