package example;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlRow;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Service;

/** Stands in for a remote service: it commits on its own, and charges once per idempotency key. */
@Service
class PaymentProvider {
  private static final Logger log = LoggerFactory.getLogger(PaymentProvider.class);
  private static final long LIMIT_CENTS = 10_000;

  private final SqlClient sql;
  private final Duration delay;

  PaymentProvider(SqlClient sql, @Value("${payment.delay}") Duration delay) {
    this.sql = sql;
    this.delay = delay;
  }

  /** Returns whether the charge is approved. A repeated request gets the first one's answer. */
  boolean charge(String idempotencyKey, long cents) throws InterruptedException {
    boolean withinLimit = cents <= LIMIT_CENTS;
    SqlRow payment =
        sql.query(
                """
                INSERT INTO saga_payments VALUES ($1, $2, $3, 1)
                ON CONFLICT (idempotency_key) DO UPDATE SET requests = saga_payments.requests + 1
                RETURNING approved, requests
                """,
                idempotencyKey,
                withinLimit ? cents : 0,
                withinLimit)
            .get(0);
    log.info("payment {}: request {} recorded", idempotencyKey, payment.getInt("requests"));
    // The answer is on its way: the worst moment for the caller to crash.
    TimeUnit.MILLISECONDS.sleep(delay.toMillis());
    return payment.getBoolean("approved");
  }
}
