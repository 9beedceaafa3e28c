/// Implements tables on the key-value store: it reads and writes rows and index entries, and keeps
/// them consistent. Package `encoding` defines their byte formats. Start with `TableReader` and
/// `TableModifier`.
@NullMarked
package io.halcyon.sql.table;

import org.jspecify.annotations.NullMarked;
