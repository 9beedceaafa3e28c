/// Binary encodings of values, for storage and the network. A {@link io.halcyon.sql.bytes.ByteSink}
/// writes them, and a {@link io.halcyon.sql.bytes.ByteSource} reads them as untrusted input.
@NullMarked
package io.halcyon.sql.bytes;

import org.jspecify.annotations.NullMarked;
