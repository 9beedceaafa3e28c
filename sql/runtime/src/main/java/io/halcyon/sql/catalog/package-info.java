/// The catalog as immutable, versioned values: descriptors of tables, indexes, views, types and
/// roles. It is independent of transactions; `catalog.store` reads and writes it. Start with
/// `CatalogSnapshot`.
@NullMarked
package io.halcyon.sql.catalog;

import org.jspecify.annotations.NullMarked;
