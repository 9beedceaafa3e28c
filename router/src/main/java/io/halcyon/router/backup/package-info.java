/// The router's part of backup and restore. For a command, it exports pages of the shards' data and
/// writes records back; start reading at {@link io.halcyon.router.backup.Exporter}. It also runs
/// the commands' code as jobs, whose parts all routers share; start reading at {@link
/// io.halcyon.router.backup.BackupJobs}.
@NullMarked
package io.halcyon.router.backup;

import org.jspecify.annotations.NullMarked;
