package io.halcyon.verify.workload;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/// Another workload over rows, while one client at a time has their table indexed, checked or
/// written anew: nothing of that may show in the history, and afterwards the indexes have what the
/// table has.
final class JobsWorkload implements Workload {
  /// So many steps go on to a change, of those that succeed while none is under way.
  private static final int CHANGES_PERCENT = 30;

  private final Workload beside;
  private final AtomicBoolean changing = new AtomicBoolean();

  JobsWorkload(Workload beside) {
    this.beside = beside;
  }

  @Override
  public List<Step> opening() {
    Step fill = client -> Ending.of(client.session().tables()::fill);
    return Stream.concat(Stream.of(fill), beside.opening().stream()).toList();
  }

  @Override
  public Ending step(Client client) {
    Ending recorded = beside.step(client);
    if (recorded != Ending.OK
        || !client.chance(CHANGES_PERCENT)
        || !changing.compareAndSet(false, true)) {
      return recorded;
    }
    try {
      int choice = client.random().nextInt(Integer.MAX_VALUE);
      Ending ending = Ending.of(() -> client.session().tables().reshape(choice));
      return ending == Ending.OK ? inspect(client) : ending;
    } finally {
      changing.set(false);
    }
  }

  private static Ending inspect(Client client) {
    return Ending.of(client.session().tables()::inspect);
  }

  @Override
  public List<Step> closing() {
    return Stream.<Step>concat(beside.closing().stream(), Stream.of(JobsWorkload::inspect))
        .toList();
  }

  @Override
  public Recorded recorded() {
    return beside.recorded();
  }
}
