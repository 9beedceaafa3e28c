/// Limits the memory of large messages in flight through a server, regardless of the number of
/// clients and how slowly they read (docs/internals/admission-control.md#large-messages).
@NullMarked
package io.halcyon.rpc.memory;

import org.jspecify.annotations.NullMarked;
