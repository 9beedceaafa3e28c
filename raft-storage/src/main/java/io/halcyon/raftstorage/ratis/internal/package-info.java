/// The only package that uses private members of Ratis
/// (docs/internals/raft-and-ratis.md#workarounds).
///
/// It offers typed operations, and no reflective handle leaves it. Must not know of shards, stores
/// or the transport. Start reading at {@link io.halcyon.raftstorage.ratis.internal.RatisInternals}.
@NullMarked
package io.halcyon.raftstorage.ratis.internal;

import org.jspecify.annotations.NullMarked;
