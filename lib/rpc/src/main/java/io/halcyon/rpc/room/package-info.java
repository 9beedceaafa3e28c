/// Bounds the memory of large messages on their way through a server, however many clients there
/// are and however slowly they read (docs/internals/admission-control.md#large-messages).
@NullMarked
package io.halcyon.rpc.room;

import org.jspecify.annotations.NullMarked;
