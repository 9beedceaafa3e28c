package io.halcyon.core.wire;

/// One response in a received frame.
///
/// @param id the ID of the request
/// @param failed whether the body is a serialized `halcyon.v1.FailureDetail` rather than a result
/// @param body a copy, owned by the receiver
public record OpReply(long id, boolean failed, byte[] body) {}
