/// Raft replication, the RocksDB store of each replica, and the transport between nodes.
@NullMarked
package io.halcyon.raftstorage;

import org.jspecify.annotations.NullMarked;
