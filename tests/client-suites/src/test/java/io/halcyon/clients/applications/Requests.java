package io.halcyon.clients.applications;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Sends the requests of concurrent users, each once, and records their outcomes. Thread-safe.
final class Requests {
  private final Queue<Outcome> outcomes = new ConcurrentLinkedQueue<>();

  /// @param kind such as "open issue"
  /// @param subject tells the request from the others of its kind
  /// @param error null if the application acknowledged the request
  record Outcome(String kind, String subject, @Nullable RuntimeException error) {
    boolean failed() {
      return error != null;
    }
  }

  private Requests() {}

  /// Runs all users at once, without pauses, and returns when all have finished.
  static Requests of(Workload workload) throws InterruptedException, ExecutionException {
    Requests requests = new Requests();
    List<Future<?>> users = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(Workload.USERS)) {
      for (int i = 0; i < Workload.USERS; i++) {
        int user = i;
        users.add(threads.submit(() -> requests.runUser(workload, user)));
      }
    }
    for (Future<?> user : users) {
      user.get();
    }
    return requests;
  }

  private void runUser(Workload workload, int user) {
    for (int round = 0; round < Workload.ROUNDS; round++) {
      workload.round(user, round, this);
    }
  }

  /// Runs a request, which fails by throwing.
  void send(String kind, String subject, Runnable request) {
    try {
      request.run();
      outcomes.add(new Outcome(kind, subject, null));
    } catch (RuntimeException e) {
      outcomes.add(new Outcome(kind, subject, e));
    }
  }

  List<Outcome> failures() {
    return outcomes.stream().filter(Outcome::failed).toList();
  }

  String summary() {
    Map<String, Long> byKind =
        failures().stream().collect(groupingBy(Outcome::kind, TreeMap::new, counting()));
    return "%d of %d requests failed %s".formatted(failures().size(), outcomes.size(), byKind);
  }

  /// Returns the subjects of the acknowledged requests of a kind.
  private List<String> acknowledged(String kind) {
    return outcomes.stream()
        .filter(outcome -> outcome.kind().equals(kind) && !outcome.failed())
        .map(Outcome::subject)
        .toList();
  }

  /// Asserts that the acknowledged requests of a kind are stored exactly once, and no others.
  void assertExactlyStored(String kind, List<String> stored) {
    assertThat(stored).as(kind).containsExactlyInAnyOrderElementsOf(acknowledged(kind));
  }

  /// Asserts that the acknowledged requests of a kind are stored exactly once, and the failed ones
  /// at most once. A request that has several transactions can fail after its first commit.
  void assertStored(String kind, List<String> stored) {
    List<String> rest = new ArrayList<>(stored);
    failures().stream()
        .filter(failure -> failure.kind().equals(kind))
        .forEach(failure -> rest.remove(failure.subject()));
    assertExactlyStored(kind, rest);
  }
}
