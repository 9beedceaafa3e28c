package io.halcyon.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.notify.Notification;
import io.halcyon.sql.notify.NotificationStore;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What sessions store for those who listen.
class NotifyTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final SessionRunner session = new SessionRunner(storage);

  /// Returns what was notified since the last call, of one transaction.
  private List<String> stored() {
    byte[] prefix = NotificationStore.prefix();
    List<byte[]> keys =
        storage.committed().keySet().stream()
            .filter(key -> Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length))
            .toList();
    return keys.stream()
        .flatMap(key -> NotificationStore.read(taken(key)).stream())
        .map(Notification::payload)
        .toList();
  }

  private byte[] taken(byte[] key) {
    byte[] value = Objects.requireNonNull(storage.committed().get(key));
    storage.remove(key);
    return value;
  }

  private void refuses(String sql, String sqlState) {
    Answer.Failure failure = Objects.requireNonNull(session.ask(sql).error());
    assertThat(failure.sqlState()).isEqualTo(sqlState);
  }

  @Test
  void aTransactionStoresWhatItNotifiesOnce() {
    session.run("begin; notify a, '1'; savepoint s; notify a, '2'; notify a, '1'");
    session.run("savepoint t; notify a, '3'; release t; notify a, '4'; rollback to s");
    assertThat(stored()).isEmpty();
    session.run("notify a, '5'; notify b, '1'; notify a, '5'; commit");
    assertThat(stored()).containsExactly("1", "5", "1");
    session.run("begin; notify a; rollback");
    assertThat(stored()).isEmpty();
  }

  @Test
  void aStatementThatFailsNotifiesNothing() {
    refuses("select pg_notify('a', 'x'), 1 / g from generate_series(0, 1) g", "22012");
    session.run("notify a, 'y'");
    assertThat(stored()).containsExactly("y");
  }

  @Test
  void manyNotificationsAreSeveralRowsInOrder() {
    session.run("select pg_notify('a', g || repeat('é', 3000)) from generate_series(1, 100) g");
    assertThat(stored())
        .containsExactlyElementsOf(
            IntStream.rangeClosed(1, 100).mapToObj(i -> i + "é".repeat(3000)).toList());
  }

  @Test
  void whoeverCannotBeToldAnythingCannotListen() {
    refuses("listen a", "0A000");
    session.run("unlisten a; unlisten *");
    session.run("discard all");
    assertThat(session.run("select count(*) from pg_listening_channels()")).containsExactly("0");
    assertThat(stored()).isEmpty();
  }
}
