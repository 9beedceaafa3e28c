/// The fixed context in which indexes and partition keys are computed, and the settings that their
/// expressions depend on. It knows nothing of rows or transactions. Start at {@link
/// io.halcyon.sql.table.key.KeyContext}.
@NullMarked
package io.halcyon.sql.table.key;

import org.jspecify.annotations.NullMarked;
