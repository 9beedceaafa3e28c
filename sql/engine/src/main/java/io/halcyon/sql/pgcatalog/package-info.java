/// The system catalogs `pg_catalog` and `information_schema`, computed from the catalog when they
/// are read. Start with {@link io.halcyon.sql.pgcatalog.SystemTables}.
@NullMarked
package io.halcyon.sql.pgcatalog;

import org.jspecify.annotations.NullMarked;
