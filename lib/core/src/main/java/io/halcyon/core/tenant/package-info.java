/// Shares a server's capacity among databases and login roles
/// (docs/internals/admission-control.md).
///
/// Start at {@link io.halcyon.core.tenant.Tenant}.
@NullMarked
package io.halcyon.core.tenant;

import org.jspecify.annotations.NullMarked;
