/// The views of `information_schema`, most of which show only the objects on which the reader has a
/// privilege. They change nothing. Start with {@link
/// io.halcyon.sql.pgcatalog.information.InformationTables}.
@NullMarked
package io.halcyon.sql.pgcatalog.information;

import org.jspecify.annotations.NullMarked;
