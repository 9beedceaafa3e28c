package example;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Service;

/**
 * Takes an order through its steps. All progress is in the database, so any process can continue.
 *
 * <pre>
 * PLACED -> RESERVED -> PAID     -> COMPLETED
 *                    -> DECLINED -> CANCELLED (returns the stock)
 * </pre>
 */
@Service
class OrderSaga {
  private static final Logger log = LoggerFactory.getLogger(OrderSaga.class);

  private enum State {
    PLACED,
    RESERVED,
    PAID,
    DECLINED,
    COMPLETED,
    CANCELLED
  }

  private final SqlClient sql;
  private final PaymentProvider payments;

  OrderSaga(SqlClient sql, PaymentProvider payments) {
    this.sql = sql;
    this.payments = payments;
  }

  /** Records an order, unless one with that ID exists. */
  void place(String order, long cents) {
    sql.update(
        "INSERT INTO saga_orders VALUES ($1, $2, 'PLACED') ON CONFLICT DO NOTHING", order, cents);
  }

  void finishOpenOrders() throws InterruptedException {
    for (SqlRow row :
        sql.query("SELECT * FROM saga_orders WHERE state NOT IN ('COMPLETED', 'CANCELLED')")) {
      finish(row.getString("id"), row.getLong("cents"), State.valueOf(row.getString("state")));
    }
  }

  private void finish(String order, long cents, State saved) throws InterruptedException {
    State state = saved;
    log.info("order {}: {}", order, state);
    while (state != State.COMPLETED && state != State.CANCELLED) {
      state = step(order, cents, state);
      log.info("order {}: {}", order, state);
    }
  }

  private State step(String order, long cents, State state) throws InterruptedException {
    return switch (state) {
      case PLACED -> advance(order, state, State.RESERVED, txn -> moveStock(txn, order, -1));
      case RESERVED -> {
        // A remote call cannot join a transaction. After a crash it is repeated with the same key.
        boolean approved = payments.charge(order, cents);
        yield advance(order, state, approved ? State.PAID : State.DECLINED, txn -> {});
      }
      case PAID -> advance(order, state, State.COMPLETED, txn -> ship(txn, order));
      case DECLINED -> advance(order, state, State.CANCELLED, txn -> moveStock(txn, order, 1));
      case COMPLETED, CANCELLED -> state;
    };
  }

  /**
   * Commits a step's writes together with the new state, unless another process has taken the step.
   *
   * @return the order's state afterwards
   */
  private State advance(String order, State from, State to, Consumer<SqlSession> writes) {
    return sql.transact(
        txn -> {
          SqlRow row =
              txn.query("SELECT state FROM saga_orders WHERE id = $1 FOR UPDATE", order).get(0);
          State current = State.valueOf(row.getString("state"));
          if (current != from) {
            return current;
          }
          writes.accept(txn);
          txn.update("UPDATE saga_orders SET state = $1 WHERE id = $2", to.name(), order);
          return to;
        });
  }

  private static void moveStock(SqlSession txn, String order, int quantity) {
    txn.update(
        "INSERT INTO saga_stock_movements (order_id, quantity) VALUES ($1, $2)", order, quantity);
  }

  private static void ship(SqlSession txn, String order) {
    txn.update("INSERT INTO saga_shipments (order_id) VALUES ($1)", order);
  }
}
