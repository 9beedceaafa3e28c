/// Halcyon's basic types: identifiers, clocks, the ring, the key codec, failures, configuration and
/// the frame format.
///
/// The package owns no I/O and no threads, and does not depend on Raft, RocksDB or gRPC. Start
/// reading at {@link io.halcyon.core.hlc.HlcClock} and {@link io.halcyon.core.ring.Ring}.
@NullMarked
package io.halcyon.core;

import org.jspecify.annotations.NullMarked;
