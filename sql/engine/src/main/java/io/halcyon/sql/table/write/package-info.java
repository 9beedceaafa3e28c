/// Turns changed rows into the writes of rows and index entries, checks their uniqueness, and
/// buffers or bulk-loads the writes. It knows no foreign keys and no triggers. Start with {@link
/// io.halcyon.sql.table.write.TableWriter}.
@NullMarked
package io.halcyon.sql.table.write;

import org.jspecify.annotations.NullMarked;
