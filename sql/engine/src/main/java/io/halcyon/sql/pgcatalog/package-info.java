/// The system catalogs `pg_catalog` and `information_schema`, computed from the catalog when they
/// are read. This package holds the registry and the row builders. It knows no particular table:
/// the subpackages provide them. Start with {@link io.halcyon.sql.pgcatalog.SystemTables}.
@NullMarked
package io.halcyon.sql.pgcatalog;

import org.jspecify.annotations.NullMarked;
