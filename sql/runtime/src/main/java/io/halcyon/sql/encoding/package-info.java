/// Rows, index entries and row patches as keys and values, for routers and shards alike. Knows no
/// transactions. Start with `RowCodec` and `EntryLayout`.
@NullMarked
package io.halcyon.sql.encoding;

import org.jspecify.annotations.NullMarked;
