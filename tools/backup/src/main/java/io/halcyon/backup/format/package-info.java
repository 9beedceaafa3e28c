/// The files of a backup: what they hold, how they are written so that half of one is never taken
/// for a whole, and how damage is found. Start reading at {@link
/// io.halcyon.backup.format.Manifest}.
@NullMarked
package io.halcyon.backup.format;

import org.jspecify.annotations.NullMarked;
