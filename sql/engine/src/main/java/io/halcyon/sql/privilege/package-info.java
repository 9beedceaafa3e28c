/// Evaluates the privileges of roles against the catalog. It changes nothing; package `role`
/// executes the statements that do. Start with `PrivilegeChecker`.
@NullMarked
package io.halcyon.sql.privilege;

import org.jspecify.annotations.NullMarked;
