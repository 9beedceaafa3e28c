/// Reads and writes the text, CSV and binary formats of `COPY`. Start with {@link
/// io.halcyon.sql.copy.CopyFormat}.
@NullMarked
package io.halcyon.sql.copy;

import org.jspecify.annotations.NullMarked;
