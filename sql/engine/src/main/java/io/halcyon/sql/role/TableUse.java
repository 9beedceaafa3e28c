package io.halcyon.sql.role;

import io.halcyon.sql.catalog.RoleDescriptor.Privilege;

/// Something that a statement does with a table or view, and needs a privilege.
///
/// @param relation its name, with the schema
public record TableUse(Privilege privilege, String relation) {}
