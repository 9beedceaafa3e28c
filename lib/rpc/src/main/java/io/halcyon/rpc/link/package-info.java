/// Cuts and delays the connections between servers, inside their own processes and without
/// privileges. The testkit, `halcyon cluster` and `halcyon chaos` share it; other servers do not
/// load it. It knows no cluster. Start with {@link io.halcyon.rpc.link.FaultySockets}.
@NullMarked
package io.halcyon.rpc.link;

import org.jspecify.annotations.NullMarked;
