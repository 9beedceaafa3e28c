/// Tables over keys: how rows and index entries are read, written and kept consistent. Their bytes
/// are defined in package `encoding`. Start with `StoredTables` and `Changes`.
@NullMarked
package io.halcyon.sql.table;

import org.jspecify.annotations.NullMarked;
