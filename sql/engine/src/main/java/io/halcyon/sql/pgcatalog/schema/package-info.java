/// The system tables that describe objects and settings, such as `pg_class` and `pg_depend`. They
/// read no statistics. Start with {@link io.halcyon.sql.pgcatalog.schema.SchemaTables}.
@NullMarked
package io.halcyon.sql.pgcatalog.schema;

import org.jspecify.annotations.NullMarked;
