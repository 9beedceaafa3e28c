/// File operations that survive a power loss, and existence checks that do not hide I/O errors.
@NullMarked
package io.halcyon.core.file;

import org.jspecify.annotations.NullMarked;
