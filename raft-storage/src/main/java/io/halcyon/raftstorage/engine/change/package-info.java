/// Lists the changes of a range between two timestamps, in timestamp order, for watches, feeds and
/// the validation of reads.
///
/// Must not depend on the write path. Start reading at {@link
/// io.halcyon.raftstorage.engine.change.ChangeScanner}.
@NullMarked
package io.halcyon.raftstorage.engine.change;

import org.jspecify.annotations.NullMarked;
