package io.halcyon.verify.workload;

import io.halcyon.checker.history.Call;
import io.halcyon.checker.history.CallResult;
import io.halcyon.checker.history.HistoryRecorder;
import io.halcyon.checker.history.Outcome;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.verify.database.Session;
import io.halcyon.verify.database.WrongAnswerException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Clients read, put, compare-and-set and delete single keys. Each key must behave as a
/// linearizable register.
final class RegisterWorkload implements Workload {
  private static final int REGISTERS = 5;
  private static final int CALLS_MAX = 100;
  private static final String ABSENT = "";

  private final HistoryRecorder recorder;
  private final KeyPool registers = new KeyPool("register", REGISTERS, CALLS_MAX);
  private final AtomicLong values = new AtomicLong();

  /// The last value read or written for each key, so that compare-and-set often succeeds.
  private final Map<String, String> seen = new ConcurrentHashMap<>();

  RegisterWorkload(WorkloadContext context) {
    recorder = new HistoryRecorder(context.operationsMax());
  }

  @Override
  public List<Step> opening() {
    return List.of();
  }

  @Override
  public OperationOutcome step(Client client) {
    String key = registers.use(client.hot(REGISTERS));
    int choice = client.random().nextInt(100);
    if (choice < 40) {
      return make(client, key, new Call.Get());
    }
    String value = Long.toString(values.incrementAndGet());
    if (choice < 65) {
      return make(client, key, new Call.Put(value));
    }
    if (choice < 92) {
      String expected = seen.getOrDefault(key, ABSENT);
      return make(
          client, key, new Call.CompareAndSet(expected.equals(ABSENT) ? null : expected, value));
    }
    return make(client, key, new Call.Delete());
  }

  private OperationOutcome make(Client client, String key, Call call) {
    long ticket = recorder.invoked(client.process(), key, call, client.nowNanos());
    OperationOutcome ending;
    Outcome outcome;
    try {
      outcome = new Outcome.Ok(send(client.session(), key, call));
      ending = OperationOutcome.OK;
    } catch (HalcyonException e) {
      ending = call.readOnly() ? OperationOutcome.FAILED : OperationOutcome.ofWrite(e.failure());
      String detail = e.failure().getClass().getSimpleName() + ": " + e.failure().message();
      outcome =
          ending == OperationOutcome.FAILED
              ? new Outcome.Failed(detail)
              : new Outcome.Ambiguous(detail);
    } catch (WrongAnswerException e) {
      String detail = String.valueOf(e.getMessage());
      recorder.completed(ticket, new Outcome.Failed(detail), client.nowNanos());
      throw e;
    }
    recorder.completed(ticket, outcome, client.nowNanos());
    return ending;
  }

  private CallResult send(Session session, String key, Call call) {
    return switch (call) {
      case Call.Get _ -> {
        String value = session.get(key);
        saw(key, value);
        yield new CallResult.Found(value);
      }
      case Call.Put put -> {
        session.put(key, put.value());
        saw(key, put.value());
        yield new CallResult.Done();
      }
      case Call.Delete _ -> {
        boolean existed = session.delete(key);
        saw(key, null);
        yield new CallResult.Existed(existed);
      }
      case Call.CompareAndSet cas -> {
        boolean swapped = session.compareAndSet(key, cas.expected(), cas.value());
        if (swapped) {
          saw(key, cas.value());
        }
        yield new CallResult.Swapped(swapped);
      }
      case Call.Increment increment ->
          new CallResult.Counted(session.increment(key, increment.delta()));
    };
  }

  private void saw(String key, @Nullable String value) {
    seen.put(key, value == null ? ABSENT : value);
  }

  @Override
  public List<Step> closing() {
    return registers.keys().stream()
        .<Step>map(key -> client -> make(client, key, new Call.Get()))
        .toList();
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Calls(recorder.history());
  }
}
