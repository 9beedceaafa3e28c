/// Executes the statements that change roles, ownership and privileges. It edits the catalog and
/// reads no table. Start with {@link io.halcyon.sql.auth.role.RoleChanges}.
@NullMarked
package io.halcyon.sql.auth.role;

import org.jspecify.annotations.NullMarked;
