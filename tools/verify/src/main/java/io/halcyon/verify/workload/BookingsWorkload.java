package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.Elements;
import io.halcyon.verify.database.Tables.Booking;
import java.util.List;
import java.util.stream.IntStream;

/// Books rooms under all isolation levels and vacates them. No two bookings may ever overlap.
///
/// The client that vacates a room records the start hours of overlapping bookings, so a violation
/// is missed only if that response is lost.
final class BookingsWorkload implements Workload {

  static final String WRONG = "double bookings";
  private static final int ROOMS = 2;
  private static final int HOURS = 24;
  private static final int HOURS_MAX = 10;

  private final TxnLog log;

  BookingsWorkload(WorkloadContext context) {
    log = new TxnLog(context.operationsMax());
  }

  @Override
  public List<Step> opening() {
    return List.of(client -> OperationOutcome.of(client.session().tables()::openRooms));
  }

  @Override
  public OperationOutcome step(Client client) {
    long room = client.hot(ROOMS);
    if (client.random().nextInt(4) == 0) {
      return vacate(client, room);
    }
    long from = client.random().nextInt(HOURS);
    Booking booking = new Booking(room, from, from + 1 + client.random().nextInt(HOURS_MAX));
    int isolation = client.random().nextInt(Integer.MAX_VALUE);
    return log.tell(client, _ -> client.session().tables().book(booking, isolation));
  }

  private OperationOutcome vacate(Client client, long room) {
    return log.tell(
        client,
        actions -> {
          List<Booking> all = client.session().tables().vacate(room);
          long[] wrong =
              all.stream()
                  .filter(one -> all.stream().filter(one::overlaps).count() > 1)
                  .mapToLong(Booking::from)
                  .toArray();
          actions.add(new Action.ReadList(WRONG, Elements.of(wrong)));
        });
  }

  @Override
  public List<Step> closing() {
    return IntStream.range(0, ROOMS)
        .<Step>mapToObj(room -> client -> vacate(client, room))
        .toList();
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
