/// Stores intent batches: many sorted writes in one record, which one effect later turns into
/// versions. It does not interpret a batch's name or its transaction.
///
/// ```
/// default:  02 | name → format 1 (1) | count (4) | bytes (4) | first key length (2) | first key
///                         | last key length (2) | last key | transaction
/// batches:  name → format 1 (1) | count (4) | writes
///   write:    shared prefix length (varint) | suffix length (varint) | suffix | kind (1)
///     kind 0, to delete: nothing more
///     kind 1, to set:    | value length (varint) | value
///     kind 2, to set:    | expires at millis (8) | value length (varint) | value
/// ```
///
/// A batch has no token. Token moves and purges leave it where it is.
///
/// Start reading at {@link io.halcyon.raftstorage.engine.batch.BatchDirectory}.
@NullMarked
package io.halcyon.raftstorage.engine.batch;

import org.jspecify.annotations.NullMarked;
