/// Window functions over already sorted rows. Start with {@link
/// io.halcyon.sql.window.WindowFunctions}.
@NullMarked
package io.halcyon.sql.window;

import org.jspecify.annotations.NullMarked;
