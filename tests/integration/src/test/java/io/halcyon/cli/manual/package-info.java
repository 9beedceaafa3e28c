/// Checks the manual: its links resolve, its commands exist, and its examples run.
///
/// Start with `ManualIT`, which states the conventions for code blocks.
@NullMarked
package io.halcyon.cli.manual;

import org.jspecify.annotations.NullMarked;
