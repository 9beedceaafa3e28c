/// Measures how far one database's load delays another's short statements. Start at {@link
/// io.halcyon.bench.tenants.TenantsCommand}.
@NullMarked
package io.halcyon.bench.tenants;

import org.jspecify.annotations.NullMarked;
