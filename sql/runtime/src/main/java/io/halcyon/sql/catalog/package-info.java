/// The catalog as immutable values: descriptors of tables, indexes, views, types and roles, in
/// versions. Knows no transactions; `catalog.store` reads and writes it. Start with
/// `CatalogSnapshot`.
@NullMarked
package io.halcyon.sql.catalog;

import org.jspecify.annotations.NullMarked;
