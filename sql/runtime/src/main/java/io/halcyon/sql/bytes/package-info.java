/// Values as bytes, for stores and wires: what is written with a {@link
/// io.halcyon.sql.bytes.ByteSink} is read with a {@link io.halcyon.sql.bytes.ByteSource}, which
/// trusts nothing.
@NullMarked
package io.halcyon.sql.bytes;

import org.jspecify.annotations.NullMarked;
