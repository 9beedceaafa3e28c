/// A router's audit trail: its records, their numbers and bounds, and what happens when they cannot
/// be written. It knows no protocol and no privileges. Start with `AuditTrail`.
@NullMarked
package io.halcyon.router.audit;

import org.jspecify.annotations.NullMarked;
