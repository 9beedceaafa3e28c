/// The wire format of the transaction protocol between router and node. It maps the requests and
/// responses of {@link io.halcyon.txn.participant} to the protobuf messages of
/// `halcyon/internal/v1/txn.proto`.
///
/// It converts between bytes and validated records, without I/O or protocol logic. It is a separate
/// module because `txn` must not depend on an encoding, nor `rpc` on an operation
/// (docs/internals/code-map.md#dependencies). Start with {@link io.halcyon.txnwire.TxnCodec}.
@NullMarked
package io.halcyon.txnwire;

import org.jspecify.annotations.NullMarked;
