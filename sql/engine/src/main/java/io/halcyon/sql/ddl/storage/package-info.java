/// Tablespaces, the placement of tables, and storage parameters. It moves no data itself, but only
/// plans rewrites. Start with {@link io.halcyon.sql.ddl.storage.TablePlacement} and {@link
/// io.halcyon.sql.ddl.storage.StorageParameter}.
@NullMarked
package io.halcyon.sql.ddl.storage;

import org.jspecify.annotations.NullMarked;
