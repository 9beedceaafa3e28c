package io.halcyon.bench.tpcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GeneratorTest {
  private static final int DRAWS = 20_000;

  private final Generator random = new Generator(1, Scale.of(3, 1));

  private static <T> List<T> draw(Supplier<T> source) {
    return Stream.generate(source).limit(DRAWS).toList();
  }

  private static <T> double percent(List<T> values, Predicate<T> test) {
    return 100.0 * values.stream().filter(test).count() / values.size();
  }

  @Test
  void lastNamesHaveASyllableForEachDigit() {
    assertThat(Generator.lastName(371)).isEqualTo("PRICALLYOUGHT");
    assertThat(Generator.lastName(40)).isEqualTo("BARPRESBAR");
  }

  @Test
  void customersAreSkewedAsNuRandPrescribes() {
    List<Integer> customers = draw(random::customer);

    assertThat(customers).allMatch(id -> id >= 1 && id <= 3_000);
    // 1023 + C + 1: ten bits that are each set with probability 3/4, in a third of the range.
    assertThat(percent(customers, id -> id == 1_637)).isBetween(1.6, 2.3);
  }

  @Test
  void onePercentOfOrdersAreInvalidAndOfLinesRemote() {
    List<NewOrder> orders = draw(() -> NewOrder.generate(random, 2));
    List<NewOrder.Line> lines = orders.stream().flatMap(order -> order.lines().stream()).toList();

    assertThat(percent(orders, order -> order.lines().getLast().item() > 100_000))
        .isBetween(0.8, 1.2);
    assertThat(percent(lines, line -> line.supplier() != 2)).isBetween(0.9, 1.1);
    assertThat(lines.size() / (double) DRAWS).isBetween(9.9, 10.1);
  }

  @Test
  void paymentsAreRemoteAndByNameInTheSpecifiedShares() {
    List<Customer> customers = draw(() -> Payment.generate(random, 3).customer());

    assertThat(percent(customers, each -> each.warehouse() != 3)).isBetween(14.0, 16.0);
    assertThat(percent(customers, Customer.ByName.class::isInstance)).isBetween(58.0, 62.0);
    assertThat(customers.stream().map(Customer::warehouse).distinct()).containsOnly(1, 2, 3);
  }

  @Test
  void theDeckMeetsTheMinimumMix() {
    for (TransactionType type : TransactionType.values()) {
      assertThat(percent(TransactionType.deck(), type::equals))
          .isGreaterThan(type == TransactionType.PAYMENT ? 43 : 4);
    }
  }
}
