/// Counts the bytes that concurrent requests hold against a shared limit. Every such limit is a
/// {@link io.halcyon.core.memory.MemoryPool}; docs/internals/admission-control.md lists them.
///
/// This package only counts. The owner of a pool decides what happens when it is full: fail, spill,
/// queue or evict.
@NullMarked
package io.halcyon.core.memory;

import org.jspecify.annotations.NullMarked;
