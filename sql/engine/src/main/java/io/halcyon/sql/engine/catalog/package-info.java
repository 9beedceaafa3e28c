/// This process's cached versions of the catalog, the leases under which transactions use them, and
/// the barrier at which DDL waits for those leases. Knows no statement. Start with `CatalogCache`
/// and `CatalogLeases`.
@NullMarked
package io.halcyon.sql.engine.catalog;

import org.jspecify.annotations.NullMarked;
