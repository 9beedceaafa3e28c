/// One RocksDB store per shard replica: MVCC versions, request outcomes, intents and transaction
/// records.
///
/// This is the only package that imports `org.rocksdb`. It applies the effects of log entries and
/// serves reads. It does not depend on Raft, leases or the rules for read timestamps. Start reading
/// at {@link ShardStore}, then {@link EntryApplier} (the write path) and {@link PointReader} (the
/// read path). {@link ColumnFamily} has the layouts, and {@link StoreOptions} all of RocksDB's
/// options. ADR-0003 explains the layout.
///
/// **Costs**, in native calls and heap allocations. A native call has an overhead of about 0.1 to
/// 0.3 microseconds.
///
/// | operation | native calls | allocations |
/// |---|---|---|
/// | `newest`, `read` at a current timestamp | 1 get, the Bloom filter handles absent keys | version, value |
/// | `read` of a superseded version | 1 get; iterator with bounds: 8 and 3 for each seek | entry, value, about ten small ones |
/// | each put or delete of an entry | 1 get, of the version that is superseded | none |
/// | each outcome, intent or other record of an entry | none | at most the id |
/// | each entry, whatever it holds | 3: create the batch, write it, free it | batch bytes, state, summary, batch |
/// | scan, per item | 4: next, valid, key, value; 1 more for the value | key, value, item |
///
/// An entry's batch is built on the heap in RocksDB's serialized form ({@link BatchBuffer}), so the
/// number of native calls does not depend on its records. Point operations create no iterator and
/// take no snapshot. {@link PointReader} and {@link RangeScanner} explain why that is correct.
@NullMarked
package io.halcyon.raftstorage.engine;

import org.jspecify.annotations.NullMarked;
