/// Evaluates the privileges of roles against the catalog. It changes nothing; package `auth.role`
/// executes the statements that do. Start with {@link
/// io.halcyon.sql.auth.privilege.PrivilegeChecker}.
@NullMarked
package io.halcyon.sql.auth.privilege;

import org.jspecify.annotations.NullMarked;
