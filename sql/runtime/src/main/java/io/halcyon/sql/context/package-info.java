/// The inputs of a result besides the statement: settings, the time, and the interfaces through
/// which functions call their session. Start with `SessionContext`.
@NullMarked
package io.halcyon.sql.context;

import org.jspecify.annotations.NullMarked;
