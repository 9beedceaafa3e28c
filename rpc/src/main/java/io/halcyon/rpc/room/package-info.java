/// Bounds the memory of large messages on their way through a server, however many clients there
/// are and however slowly they read (docs/adr/0062).
@NullMarked
package io.halcyon.rpc.room;

import org.jspecify.annotations.NullMarked;
