/// What a store keeps on the heap to avoid reads of RocksDB: the row cache, the scan cache, and
/// filters for records that do not exist.
///
/// Must not know how reads choose a version; the write path keeps these structures consistent.
/// Start reading at {@link io.halcyon.raftstorage.engine.cache.NewestRows}.
@NullMarked
package io.halcyon.raftstorage.engine.cache;

import org.jspecify.annotations.NullMarked;
