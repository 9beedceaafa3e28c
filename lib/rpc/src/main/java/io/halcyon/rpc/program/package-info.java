/// The meaning of key-value programs. A shard runs batches and conditional operations on its own
/// keys with this code, and a router those that span shards, so both give the same results. It does
/// no I/O. Start reading at {@link io.halcyon.rpc.program.Interpreter}.
@NullMarked
package io.halcyon.rpc.program;

import org.jspecify.annotations.NullMarked;
