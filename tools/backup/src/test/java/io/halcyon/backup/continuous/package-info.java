@NullMarked
package io.halcyon.backup.continuous;

import org.jspecify.annotations.NullMarked;
