package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.testcontainers.HalcyonContainer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("environment")
class HalcyonContainerTest {
  @Test
  void theClientAndJdbcReachOneDatabase() throws IOException, SQLException {
    assertThat(ThisBuild.imageObstacle()).as("what this test needs of the machine").isEmpty();
    HalcyonClient client;
    try (var halcyon = new HalcyonContainer(ThisBuild.image())) {
      assertThatThrownBy(halcyon::client).isInstanceOf(IllegalStateException.class);
      halcyon.start();
      client = halcyon.client();

      client.put("greeting", "hello");
      try (Connection jdbc =
              DriverManager.getConnection(
                  halcyon.getJdbcUrl(), halcyon.getUsername(), halcyon.getPassword());
          Statement statement = jdbc.createStatement()) {
        statement.execute("CREATE TABLE numbers (n int PRIMARY KEY)");
        statement.execute("INSERT INTO numbers VALUES (7)");
      }

      assertThat(client.get("greeting").map(Entry::text)).contains("hello");
      assertThat(client.sql().query("SELECT n FROM numbers").getFirst().getInt(0)).isEqualTo(7);
    }
    assertThatThrownBy(() -> client.get("greeting")).hasMessageContaining("closed");
  }
}
