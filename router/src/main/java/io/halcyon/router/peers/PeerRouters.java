package io.halcyon.router.peers;

import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/// A set of routers to which requests can be broadcast. Thread-safe.
@FunctionalInterface
public interface PeerRouters {
  /// Sends a request to all routers in parallel. Blocks for a few seconds at most.
  ///
  /// @param enough tests whether a response makes it unnecessary to wait for the others
  Responses broadcast(RouterQuestion question, Predicate<RouterAnswer> enough);

  /// The result of a broadcast.
  ///
  /// @param unresponsive the routers that did not respond, and the nodes that did not report which
  ///   routers they relay to
  record Responses(List<RouterAnswer> responses, List<String> unresponsive) {
    public Responses {
      responses = List.copyOf(responses);
      unresponsive = List.copyOf(unresponsive);
    }

    /// Returns one repeated field of all responses, concatenated.
    <T> List<T> all(Function<RouterAnswer, List<T>> part) {
      return responses.stream().map(part).flatMap(List::stream).toList();
    }
  }

  /// Returns these routers plus the local one. The local router is queried first; if its response
  /// is sufficient, no request is sent to the others.
  default PeerRouters withLocal(Function<RouterQuestion, RouterAnswer> own) {
    return (question, enough) -> {
      RouterAnswer first = own.apply(question);
      if (enough.test(first)) {
        return new Responses(List.of(first), List.of());
      }
      Responses others = broadcast(question, enough);
      List<RouterAnswer> all = new ArrayList<>(others.responses());
      all.addFirst(first);
      return new Responses(all, others.unresponsive());
    };
  }
}
