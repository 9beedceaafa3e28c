package io.halcyon.txn.member;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.txn.floor.Floor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The member's side of rule C3: maintains the floor set of one incarnation of a node, joining or
/// active.
///
/// | another node | input | next |
/// |---|---|---|
/// | unknown or older incarnation | `Introduced(n#k, h)` | n#k in the floor set at h; merge h, *then* reply |
/// | n#k in the set | `Introduced(n#k, h)` (repeated) | the same again |
/// | n#k down, or superseded | `Introduced(n#k, h)` | refused |
/// | unknown or older incarnation | `Registered(n#k)` | n#k in the set, with no clock yet |
/// | n#k in the set | `DeclaredDown(n#k)` or a newer incarnation of n | n#k out of the set |
///
/// | this node | input | next |
/// |---|---|---|
/// | self = n#k | `DeclaredDown(n#k)`, or any input about n#l, l > k | `SelfDown`: stop serving and rejoin |
///
/// A newer incarnation supersedes an older one immediately, without waiting for a lease to expire.
/// It runs from the same disk, so the older process is dead or ended its session before it
/// registered again. Only an explicit record in the system shard removes a member; absence from an
/// older cluster state does not.
///
/// Confined to one thread. Any thread may read the floor that it maintains.
public final class MemberTable {
  /// An event that the driver delivers to the table.
  public sealed interface Input {
    /// A joining node introduces itself with its HLC.
    record Introduced(Incarnation newcomer, long hlc) implements Input {}

    /// The system shard's state shows an incarnation, joining or active.
    record Registered(Incarnation member) implements Input {}

    /// The system shard's state shows an incarnation as down.
    record DeclaredDown(Incarnation member) implements Input {}
  }

  /// An action that the driver must execute, in list order.
  public sealed interface Effect {
    /// Merge the timestamp into this node's HLC. If it is rejected as too far ahead, drop the
    /// remaining effects.
    record MergeHlc(long hlc) implements Effect {}

    /// Reply to the introduction with this node's HLC, read now.
    record ReplyIntroduction(Incarnation newcomer) implements Effect {}

    /// Reply that this incarnation is no longer a member.
    record RefuseIntroduction(Incarnation newcomer) implements Effect {}

    /// A member has left the floor set, so responses that waited for its clock may be sent.
    record Left(Incarnation member) implements Effect {}

    /// End the session ({@link io.halcyon.txn.liveness.LeaseHolder#lost}) and join again.
    record SelfDown() implements Effect {}
  }

  private final Incarnation self;
  private final Floor floor;
  private final Map<NodeId, Long> present = new HashMap<>();
  private final Map<NodeId, Long> gone = new HashMap<>();

  public MemberTable(Incarnation self, Floor floor) {
    this.self = self;
    this.floor = floor;
  }

  /// Processes one input. The floor set is updated before this method returns.
  public List<Effect> step(Input input) {
    return switch (input) {
      case Input.Introduced in -> introduced(in.newcomer(), in.hlc());
      case Input.Registered in -> enter(in.member(), 0);
      case Input.DeclaredDown in -> declaredDown(in.member());
    };
  }

  private List<Effect> introduced(Incarnation newcomer, long hlc) {
    if (newcomer.number() <= gone.getOrDefault(newcomer.node(), 0L)
        || newcomer.number() < present.getOrDefault(newcomer.node(), 0L)) {
      return List.of(new Effect.RefuseIntroduction(newcomer));
    }
    List<Effect> entered = enter(newcomer, hlc);
    if (newcomer.node().equals(self.node())) {
      return entered;
    }
    Effect merge = new Effect.MergeHlc(hlc);
    Effect reply = new Effect.ReplyIntroduction(newcomer);
    return entered.isEmpty() ? List.of(merge, reply) : List.of(entered.getFirst(), merge, reply);
  }

  private List<Effect> enter(Incarnation member, long hlc) {
    NodeId node = member.node();
    if (node.equals(self.node())) {
      return member.number() > self.number() ? List.of(new Effect.SelfDown()) : List.of();
    }
    long number = member.number();
    long known = present.getOrDefault(node, 0L);
    if (number <= gone.getOrDefault(node, 0L) || number < known) {
      return List.of();
    }
    // Add the newer incarnation before removing the older one, so that the floor always includes
    // the node.
    floor.join(member, hlc);
    present.put(node, number);
    if (known == 0 || known == number) {
      return List.of();
    }
    Incarnation older = new Incarnation(node, known);
    floor.leave(older);
    return List.of(new Effect.Left(older));
  }

  private List<Effect> declaredDown(Incarnation member) {
    NodeId node = member.node();
    if (node.equals(self.node())) {
      return member.number() >= self.number() ? List.of(new Effect.SelfDown()) : List.of();
    }
    gone.merge(node, member.number(), Math::max);
    long known = present.getOrDefault(node, 0L);
    if (known == 0 || known > member.number()) {
      return List.of();
    }
    present.remove(node);
    Incarnation left = new Incarnation(node, known);
    floor.leave(left);
    return List.of(new Effect.Left(left));
  }
}
