/// The interface through which a session prepares and runs statements; package `engine` implements
/// it. Knows no protocol and no client. Start with `EngineSession`.
@NullMarked
package io.halcyon.sql.statement;

import org.jspecify.annotations.NullMarked;
