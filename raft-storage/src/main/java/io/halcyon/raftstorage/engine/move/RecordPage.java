package io.halcyon.raftstorage.engine.move;

import org.jspecify.annotations.Nullable;

/// A page of a store's raw records, encoded as effects for this store or another to apply.
///
/// @param effects an entry in the layout of `raftstorage.entry` that has only record effects
/// @param count the number of effects
/// @param next the cursor of the next page; null after the last
public record RecordPage(byte[] effects, int count, byte @Nullable [] next) {}
