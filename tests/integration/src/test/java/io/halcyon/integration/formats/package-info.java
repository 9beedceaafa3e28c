/// Archived data of each cluster version. Start with `RecordedFormatIT`.
@NullMarked
package io.halcyon.integration.formats;

import org.jspecify.annotations.NullMarked;
