package io.halcyon.txn.liveness;

import io.halcyon.core.id.Incarnation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The joining node's side of rule C3. The node registers, *then* reads the member set, introduces
/// itself to each member (or sees it declared down), and then activates.
///
/// | state | input | effects | next state |
/// |---|---|---|---|
/// | idle | `Start` | `Register` | registering |
/// | registering | `Registered(attempt, self, members)` | `Begin`, `Introduce` to each | introducing |
/// | registering | `Refused(attempt)` | `Register` (next attempt) | registering |
/// | introducing | `Introduced(self, m, h)` | `MergeHlc`; `Activate` if it was the last | introducing or activating |
/// | introducing | `Down(m)`, m had not replied | `Introduce` to all others *again*; `Activate` if none is left | introducing or activating |
/// | activating | `Down(m)`, any other member | nothing | activating |
/// | activating | `Activated(self)` | `Serve` | active |
/// | registering, introducing, activating | `Tick` | resend the pending requests | unchanged |
/// | any but idle | `Down(self)` | `StopServing`, `Register` (next attempt) | registering |
///
/// Inputs that name another attempt or another incarnation of this node are stale and are ignored.
/// `Down` also reports a member that a newer incarnation of its node has superseded.
///
/// The member set must be read at or after the registration's entry in the system shard's log. A
/// node that registers later introduces itself to this node. Activation succeeds only while the
/// incarnation is still registered and not down.
///
/// If a member goes down without having replied, all other members are asked again. That member may
/// have exposed a version after the others replied and before its lease expired. The members of
/// *its* floor set had clocks above that version by then, so a second round, after it can expose
/// nothing more, covers the version.
///
/// Confined to one thread.
public final class JoinHandshake {
  /// An event that the driver delivers to the handshake.
  public sealed interface Input {
    /// Starts the handshake; ignored unless idle.
    record Start() implements Input {}

    /// The registration is committed.
    ///
    /// @param members every other incarnation that is registered and not down, joining ones too
    record Registered(long attempt, Incarnation self, Set<Incarnation> members) implements Input {
      public Registered {
        members = Set.copyOf(members);
      }
    }

    /// The registration was refused, because the incarnation is already down or a newer one is
    /// known. This happens when the response to an earlier request of the same attempt was lost.
    record Refused(long attempt) implements Input {}

    /// A member has added this incarnation to its floor set and reports its clock.
    ///
    /// @param round the round in the request, so that responses to earlier rounds are ignored
    record Introduced(Incarnation self, long round, Incarnation member, long hlc)
        implements Input {}

    /// The system shard has declared an incarnation down, or a newer one has superseded it.
    record Down(Incarnation member) implements Input {}

    /// The activation is committed.
    record Activated(Incarnation self) implements Input {}

    /// Time has passed; unanswered requests are sent again.
    record Tick() implements Input {}
  }

  /// An action that the driver must execute, in list order.
  public sealed interface Effect {
    /// Ask the system shard for a registration under a new incarnation number.
    record Register(long attempt) implements Effect {}

    /// Start a new floor and member table for `self` with these members, before anything is sent.
    record Begin(Incarnation self, Set<Incarnation> members) implements Effect {}

    /// Ask a member to add `self`.
    record Introduce(Incarnation self, long round, Incarnation member) implements Effect {}

    /// Merge the timestamp into this node's HLC, and record it as the clock of `member`.
    record MergeHlc(Incarnation member, long hlc) implements Effect {}

    /// Ask the system shard to activate `self`.
    record Activate(Incarnation self) implements Effect {}

    /// Start requesting the lease and counting its grants. The node may serve while it holds the
    /// lease.
    record Serve(Incarnation self) implements Effect {}

    /// End the session at once ({@link LeaseHolder#lost}).
    record StopServing() implements Effect {}
  }

  private enum State {
    IDLE,
    REGISTERING,
    INTRODUCING,
    ACTIVATING,
    ACTIVE
  }

  private State state = State.IDLE;
  private long attempt;
  private long round;
  private @Nullable Incarnation self;
  private final Set<Incarnation> members = new HashSet<>();
  private final Set<Incarnation> waiting = new HashSet<>();

  /// Processes one input and returns the effects that the caller must execute.
  public List<Effect> step(Input input) {
    return switch (input) {
      case Input.Start _ -> state == State.IDLE ? register() : List.of();
      case Input.Registered in -> registered(in);
      case Input.Refused in ->
          state == State.REGISTERING && in.attempt() == attempt ? register() : List.of();
      case Input.Introduced in -> introduced(in);
      case Input.Down in -> down(in.member());
      case Input.Activated in -> activated(in);
      case Input.Tick _ -> outstanding();
    };
  }

  /// Returns whether the node has been activated and not been declared down since.
  public boolean active() {
    return state == State.ACTIVE;
  }

  /// Returns the registered incarnation, joining or active; null while there is none.
  public @Nullable Incarnation self() {
    return self;
  }

  /// Returns the members that have not replied yet, for diagnostics when joining is slow.
  public Set<Incarnation> waitingFor() {
    return Set.copyOf(waiting);
  }

  private List<Effect> register() {
    state = State.REGISTERING;
    attempt++;
    self = null;
    members.clear();
    waiting.clear();
    return List.of(new Effect.Register(attempt));
  }

  private List<Effect> registered(Input.Registered in) {
    if (state != State.REGISTERING || in.attempt() != attempt) {
      return List.of();
    }
    self = in.self();
    members.addAll(in.members());
    members.remove(in.self());
    waiting.addAll(members);
    state = State.INTRODUCING;
    round++;
    List<Effect> effects = new ArrayList<>();
    effects.add(new Effect.Begin(in.self(), Set.copyOf(members)));
    effects.addAll(introductions(in.self()));
    return effects;
  }

  private List<Effect> introduced(Input.Introduced in) {
    if (state != State.INTRODUCING
        || !in.self().equals(self)
        || in.round() != round
        || !waiting.remove(in.member())) {
      return List.of();
    }
    Effect merge = new Effect.MergeHlc(in.member(), in.hlc());
    if (!waiting.isEmpty()) {
      return List.of(merge);
    }
    state = State.ACTIVATING;
    return List.of(merge, new Effect.Activate(in.self()));
  }

  private List<Effect> down(Incarnation member) {
    Incarnation own = self;
    if (own == null) {
      return List.of();
    }
    if (member.equals(own)) {
      List<Effect> effects = new ArrayList<>();
      effects.add(new Effect.StopServing());
      effects.addAll(register());
      return effects;
    }
    members.remove(member);
    if (state != State.INTRODUCING || !waiting.remove(member)) {
      return List.of();
    }
    waiting.addAll(members);
    round++;
    return introductions(own);
  }

  private List<Effect> activated(Input.Activated in) {
    if (state != State.ACTIVATING || !in.self().equals(self)) {
      return List.of();
    }
    state = State.ACTIVE;
    return List.of(new Effect.Serve(in.self()));
  }

  private List<Effect> outstanding() {
    Incarnation own = self;
    if (state == State.REGISTERING) {
      return List.of(new Effect.Register(attempt));
    }
    if (own == null || state == State.ACTIVE) {
      return List.of();
    }
    return introductions(own);
  }

  /// Sends introductions to the members that have not replied, or requests activation if there are
  /// none.
  private List<Effect> introductions(Incarnation own) {
    if (waiting.isEmpty()) {
      state = State.ACTIVATING;
      return List.of(new Effect.Activate(own));
    }
    List<Effect> effects = new ArrayList<>();
    waiting.stream()
        .sorted(Comparator.comparing(Incarnation::node).thenComparingLong(Incarnation::number))
        .forEach(member -> effects.add(new Effect.Introduce(own, round, member)));
    return effects;
  }
}
