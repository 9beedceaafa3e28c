/// The catalog, statistics, jobs and leases as stored rows, read and written in transactions. Start
/// with `CatalogStore` and `CatalogEdit`.
@NullMarked
package io.halcyon.sql.catalog.store;

import org.jspecify.annotations.NullMarked;
