/// Writes catalog objects and stored expressions as SQL, under the search path of the reader. It
/// defines no system table. Start with {@link io.halcyon.sql.pgcatalog.deparse.DdlDeparser}.
@NullMarked
package io.halcyon.sql.pgcatalog.deparse;

import org.jspecify.annotations.NullMarked;
