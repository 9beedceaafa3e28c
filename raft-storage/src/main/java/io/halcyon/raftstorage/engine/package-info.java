/// One RocksDB store per shard replica: MVCC versions, request outcomes, intents and transaction
/// records.
///
/// This package and those below it are the only ones that import `org.rocksdb`. They apply the
/// effects of log entries and serve reads, and do not depend on Raft, leases or the rules for read
/// timestamps. Start reading at {@link ShardStore}, which assembles these packages. Each uses only
/// those above it in the table.
///
/// | Package | Contents |
/// |---|---|
/// | `format` | column families, encodings of keys and values |
/// | `rocks` | the open database, its options and native memory |
/// | `cache` | row cache, scan cache, filters |
/// | `read` | point reads and scans at a timestamp |
/// | `change`, `export` | changes for watches and feeds, pages for backups |
/// | `ingest`, `move` | SST files of bulk loads, records of moving tokens |
/// | `purge` | dropping the other half's records after a split |
/// | `write` | applying an entry |
/// | `maintenance` | garbage collection, erasure, scrubs, hashes, checkpoints |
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
/// An entry's batch is built on the heap in RocksDB's serialized form (`BatchBuffer`), so the
/// number of native calls does not depend on its records. Point operations create no iterator and
/// take no snapshot. `PointReader` and `RangeScanner` explain why that is correct.
@NullMarked
package io.halcyon.raftstorage.engine;

import org.jspecify.annotations.NullMarked;
