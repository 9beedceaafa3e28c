/// `halcyon audit`, which finds the audit trail in routers' logs and checks its numbers.
@NullMarked
package io.halcyon.cli.audit;

import org.jspecify.annotations.NullMarked;
