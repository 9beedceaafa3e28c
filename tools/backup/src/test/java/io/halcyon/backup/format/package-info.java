@NullMarked
package io.halcyon.backup.format;

import org.jspecify.annotations.NullMarked;
