/// Encodes rows, index entries and row patches as keys and values, on both routers and shards. It
/// is independent of transactions. Start with `RowCodec` and `EntryLayout`.
@NullMarked
package io.halcyon.sql.encoding;

import org.jspecify.annotations.NullMarked;
