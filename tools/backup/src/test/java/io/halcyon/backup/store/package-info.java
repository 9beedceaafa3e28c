@NullMarked
package io.halcyon.backup.store;

import org.jspecify.annotations.NullMarked;
