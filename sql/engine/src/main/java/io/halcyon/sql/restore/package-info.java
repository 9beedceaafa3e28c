/// Restores the tables of a backup into a cluster's catalog. It decides which keys are needed,
/// resolves the tables' dependencies, and assigns their new object ids and storage ids
/// (docs/adr/0025). It does not access backup files. Start with {@link
/// io.halcyon.sql.restore.TableRestore}.
@NullMarked
package io.halcyon.sql.restore;

import org.jspecify.annotations.NullMarked;
