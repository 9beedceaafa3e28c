@NullMarked
package io.halcyon.backup.series;

import org.jspecify.annotations.NullMarked;
