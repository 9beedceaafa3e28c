@NullMarked
package io.halcyon.backup.create;

import org.jspecify.annotations.NullMarked;
