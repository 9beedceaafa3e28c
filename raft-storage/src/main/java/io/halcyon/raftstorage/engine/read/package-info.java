/// Reads of keys and ranges at a timestamp, and of intents and transaction records.
///
/// Must not depend on the write path, of which it sees only the watermarks. Start reading at {@link
/// io.halcyon.raftstorage.engine.read.PointReader}.
@NullMarked
package io.halcyon.raftstorage.engine.read;

import org.jspecify.annotations.NullMarked;
