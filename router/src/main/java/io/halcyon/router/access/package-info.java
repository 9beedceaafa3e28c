/// Authentication and authorization. Both are checked for each connection or call before it is
/// served.
///
/// Must not depend on any wire protocol. Start reading at {@link io.halcyon.router.access.Access}.
@NullMarked
package io.halcyon.router.access;

import org.jspecify.annotations.NullMarked;
