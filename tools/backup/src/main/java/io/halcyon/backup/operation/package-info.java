/// What a command and the job of the same name have in common: a backup with its registration and
/// retention, and the choice of the newest backup.
@NullMarked
package io.halcyon.backup.operation;

import org.jspecify.annotations.NullMarked;
