/// The interfaces through which a session prepares and runs statements, which package
/// `engine.session` implements, and cursors over their results. Knows no protocol and no client.
/// Start with `EngineSession`.
@NullMarked
package io.halcyon.sql.statement;

import org.jspecify.annotations.NullMarked;
