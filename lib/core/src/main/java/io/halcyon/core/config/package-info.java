/// Typed configuration: one record per component, and one loader that derives all key names from
/// the records. The package merges the layers (defaults, file, environment, flags) and tracks the
/// origin of each effective value. It reads neither files nor the environment; callers pass them in
/// as text.
///
/// Start reading at {@link io.halcyon.core.config.ConfigLoader}.
@NullMarked
package io.halcyon.core.config;

import org.jspecify.annotations.NullMarked;
