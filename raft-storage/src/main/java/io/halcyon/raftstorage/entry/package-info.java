/// The format of a log entry: the effects that the leader evaluated, which replicas apply without
/// evaluation (S2).
///
/// Layout, numbers big-endian:
///
/// ```
/// entry:  version (1) | evaluated term (8) | bound (8) | closed (8) | count (4) | effects
/// PUT:                1 | key length (2) | ts (8) | expires at millis (8) | value length (4) | key | value
/// DELETE:             2 | key length (2) | ts (8) | key
/// OUTCOME:            3 | session (8) | sequence (8) | created millis (8) | value length (4) | value
///                       value: token (8) | outcome
/// META:               4 | name length (2) | value length (4) | name | value
/// INTENT_PUT:         5 | key length (2) | value length (4) | key | value
/// INTENT_REMOVE:      6 | key length (2) | key
/// TXN_PUT:            7 | key length (2) | value length (4) | key | value
/// TXN_REMOVE:         8 | key length (2) | key
/// REMEMBER:           9 | key length (2) | created millis (8) | value length (4) | key | value
/// FORGET_BEFORE:     10 | millis (8)
/// RECORD_PUT:        11 | key length (2) | value length (4) | family (1) | key | value
/// RECORD_REMOVE:     12 | key length (2) | family (1) | key
/// LOAD:              13 | ts (8) | value length (4) | pairs
/// DROP:              14 | key length (2) | value length (4) | start | end
/// INGEST:            15 | key length (2) | ts (8) | value length (4) | first key | file (16) | last key
/// SPLIT:             20 | key length (2) | child shard (4)
/// PURGE:             21 | key length (2) | length (4) | family (1) | first key | tokens | last key
/// BATCH_PUT:         24 | key length (2) | value length (4) | name | header length (4) | header | writes
/// BATCH_RESOLVE:     25 | key length (2) | ts (8) | value length (4) | name | tokens
/// ```
///
/// The key length of a record includes its family byte. Only the first effect may be an `INGEST`. A
/// `BATCH_RESOLVE` with the timestamp 0 writes no versions, and one without tokens writes all. From
/// cluster version 16, a `PURGE` without a last key reaches to the end of its family.
///
/// Codes are never reused. A reader that does not know a code rejects the whole entry, because it
/// cannot determine the effect's length and must not apply part of an entry.
///
/// This package does not depend on RocksDB or Raft. Start reading at {@link EntryWriter}.
@NullMarked
package io.halcyon.raftstorage.entry;

import org.jspecify.annotations.NullMarked;
