/// Tables of a backup on their way into a cluster's catalog: which of their keys are needed, what
/// they refer to, and under which ids and numbers they live from then on (docs/adr/0025). Knows
/// nothing of files. Start with {@link io.halcyon.sql.restore.TableRestore}.
@NullMarked
package io.halcyon.sql.restore;

import org.jspecify.annotations.NullMarked;
