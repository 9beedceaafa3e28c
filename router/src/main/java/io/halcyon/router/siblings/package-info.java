/// Sessions and transactions of all routers, as one of them is asked about them: it looks at its
/// own, and asks the others (docs/internals/read-write-path.md#router-fan-out). It knows nothing of
/// how questions travel. Start at {@link io.halcyon.router.siblings.Siblings}.
@NullMarked
package io.halcyon.router.siblings;

import org.jspecify.annotations.NullMarked;
