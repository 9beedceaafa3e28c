/// Authorizes statements: queries and DML while they are bound, DDL by its catalog changes. It
/// executes none of them. Start with {@link io.halcyon.sql.auth.check.DmlPrivilegeChecker} and
/// {@link io.halcyon.sql.auth.check.DdlPrivilegeChecker}.
@NullMarked
package io.halcyon.sql.auth.check;

import org.jspecify.annotations.NullMarked;
