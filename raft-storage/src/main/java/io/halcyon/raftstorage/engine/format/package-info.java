/// The bytes of a store on disk: its column families, the encodings of keys and values, and the
/// applied state.
///
/// Must not use RocksDB. ADR-0003 explains the layout. Start reading at {@link
/// io.halcyon.raftstorage.engine.format.ColumnFamily}.
@NullMarked
package io.halcyon.raftstorage.engine.format;

import org.jspecify.annotations.NullMarked;
