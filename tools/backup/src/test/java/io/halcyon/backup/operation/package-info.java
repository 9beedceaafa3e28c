@NullMarked
package io.halcyon.backup.operation;

import org.jspecify.annotations.NullMarked;
