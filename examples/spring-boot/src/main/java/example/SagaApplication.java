package example;

import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.Resource;

/** Places the order named by {@code --order}, if any, then finishes all open orders and exits. */
@SpringBootApplication
public class SagaApplication {
  public static void main(String[] args) {
    SpringApplication.run(SagaApplication.class, args).close();
  }

  /** One client for the application; Spring closes it at shutdown. */
  @Bean
  HalcyonClient halcyon(@Value("${halcyon.router}") String[] routers) {
    return HalcyonClient.connect(routers);
  }

  @Bean
  SqlClient sql(HalcyonClient halcyon, @Value("classpath:schema.sql") Resource schema)
      throws IOException {
    halcyon.sql().update(schema.getContentAsString(StandardCharsets.UTF_8));
    return halcyon.sql();
  }

  @Bean
  ApplicationRunner orders(
      OrderSaga saga, @Value("${order:}") String order, @Value("${cents:2500}") long cents) {
    return arguments -> {
      if (!order.isEmpty()) {
        saga.place(order, cents);
      }
      saga.finishOpenOrders();
    };
  }
}
