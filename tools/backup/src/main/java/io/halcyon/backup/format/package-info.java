/// The backup file formats. Files are written so that a partial backup is never mistaken for a
/// complete one, and so that corruption is detected. Start reading at {@link
/// io.halcyon.backup.format.Manifest}.
@NullMarked
package io.halcyon.backup.format;

import org.jspecify.annotations.NullMarked;
