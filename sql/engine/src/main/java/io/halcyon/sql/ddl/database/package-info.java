/// Defines databases and schemas, and installs extensions. It knows no statement on the objects
/// inside them. Start with {@link io.halcyon.sql.ddl.database.DatabaseDdlExecutor}.
@NullMarked
package io.halcyon.sql.ddl.database;

import org.jspecify.annotations.NullMarked;
