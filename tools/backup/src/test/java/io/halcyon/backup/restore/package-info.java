@NullMarked
package io.halcyon.backup.restore;

import org.jspecify.annotations.NullMarked;
