/// Authentication, the statements that change roles and privileges, and the checks that apply them
/// to other statements. Start with `RoleChanges` and `DmlPrivilegeChecker`.
@NullMarked
package io.halcyon.sql.role;

import org.jspecify.annotations.NullMarked;
