/// The member's side of rule C3: this node's view of the cluster membership.
///
/// This package does not depend on Raft, networks or threads. Start with {@link
/// io.halcyon.txn.member.MemberTable}.
@NullMarked
package io.halcyon.txn.member;

import org.jspecify.annotations.NullMarked;
