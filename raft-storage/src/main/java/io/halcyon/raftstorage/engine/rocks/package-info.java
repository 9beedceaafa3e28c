/// One open RocksDB, and the native resources that all of a process share: options, iterators,
/// write batches, read modes and the translation of errors.
///
/// Must not know of versions, timestamps or log entries. Start reading at {@link
/// io.halcyon.raftstorage.engine.rocks.Database}.
@NullMarked
package io.halcyon.raftstorage.engine.rocks;

import org.jspecify.annotations.NullMarked;
