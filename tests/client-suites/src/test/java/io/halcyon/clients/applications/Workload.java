package io.halcyon.clients.applications;

/// What the users of an application do in one run. No request depends on the success of another, so
/// every run sends the same requests.
interface Workload {
  /// How often each user repeats the work; `-Dhalcyon.clients.rounds=N` changes it.
  int ROUNDS = Integer.getInteger("halcyon.clients.rounds", 2);

  int USERS = 6;

  /// Sends the requests of one user in one round. The users call this concurrently.
  void round(int user, int round, Requests requests);

  /// Asserts that the application has stored each acknowledged request exactly once.
  void checkStored(Requests requests);
}
