/// Run-time parameters: their defaults, their validation, and their values in one session. Start
/// with `Settings`.
@NullMarked
package io.halcyon.sql.settings;

import org.jspecify.annotations.NullMarked;
