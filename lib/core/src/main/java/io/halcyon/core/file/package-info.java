/// Files that survive the loss of power, and existence checks that do not hide I/O errors.
@NullMarked
package io.halcyon.core.file;

import org.jspecify.annotations.NullMarked;
