package io.halcyon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import io.halcyon.proto.v1.SqlRows;
import io.halcyon.proto.v1.SqlValues;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@SuppressWarnings("UnusedVariable") // reflection reads the components
class RecordMapperTest {
  private record Order(long id, LocalDate dueDate, DayOfWeek day, List<Integer> items) {}

  private record Absent(@Nullable Integer n, Optional<String> text, Optional<List<Long>> ids) {}

  private record Weight(float value) {}

  private record Id(int id) {
    Id {
      if (id < 0) {
        throw new IllegalArgumentException("negative");
      }
    }
  }

  /// @param columns each as `name=text`, or only the name for NULL
  private static SqlRow row(String... columns) {
    List<SqlColumn> described = new ArrayList<>();
    SqlRows.Builder rows = SqlRows.newBuilder().setCount(1);
    for (String column : columns) {
      String[] parts = column.split("=", 2);
      described.add(new SqlColumn(parts[0], 25, "text", -1));
      SqlValues.Builder values = rows.addColumnsBuilder();
      values.getTextsBuilder().addValues(parts[parts.length - 1]);
      values.setNulls(ByteString.copyFrom(new byte[] {(byte) (parts.length == 1 ? 1 : 0)}));
    }
    return new SqlRow(described, rows.build(), 0);
  }

  @Test
  void componentsTakeColumnsByNameInAnyOrder() {
    Order order = new Order(7, LocalDate.of(2026, 1, 2), DayOfWeek.MONDAY, List.of(1, 2));
    assertThat(
            row("items={1,2}", "x=y", "due_date=2026-01-02", "DAY=MONDAY", "id=7").as(Order.class))
        .isEqualTo(order);
    assertThat(row("id=7", "duedate=2026-01-02", "day=MONDAY", "items={1,2}").as(Order.class))
        .isEqualTo(order);
    assertThat(row("ID=1", "id=2").as(Id.class)).isEqualTo(new Id(2));
  }

  @Test
  void nullIsNullOrEmptyButNeverZero() {
    assertThat(row("n", "text", "ids").as(Absent.class))
        .isEqualTo(new Absent(null, Optional.empty(), Optional.empty()));
    assertThat(row("n=1", "text=a", "ids={2}").as(Absent.class))
        .isEqualTo(new Absent(1, Optional.of("a"), Optional.of(List.of(2L))));
    assertThatIllegalStateException()
        .isThrownBy(() -> row("id").as(Id.class))
        .withMessageContaining("Id.id is primitive");
  }

  @Test
  void aFiniteNumberNeverBecomesInfinite() {
    assertThat(row("value=-Infinity").as(Weight.class))
        .isEqualTo(new Weight(Float.NEGATIVE_INFINITY));
    assertThatIllegalStateException().isThrownBy(() -> row("value=1e+300").as(Weight.class));
  }

  @Test
  void aMissingOrAmbiguousColumnIsNamed() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> row("key=1").as(Id.class))
        .withMessageContaining("Id.id matches none of the columns [key]");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> row("id=1", "id=2").as(Id.class))
        .withMessageContaining("Id.id matches several");
  }

  @Test
  void failuresOfAConversionAndOfTheConstructorReachTheCaller() {
    assertThatIllegalStateException()
        .isThrownBy(() -> row("id=3000000000").as(Id.class))
        .withMessageContaining("column \"id\"");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> row("id=-1").as(Id.class))
        .withMessage("negative");
  }

  @Test
  void anUnsupportedComponentIsRefusedWithoutARow() {
    record Nested(Id id) {}
    record Mapped(Map<String, String> id) {}
    record Generic<T>(T id) {}
    for (Class<?> type : List.of(Nested.class, Mapped.class, Generic.class)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> RecordMapper.of(type))
          .withMessageStartingWith(type.getSimpleName() + ".id: no SQL value converts to");
    }
    assertThatIllegalArgumentException().isThrownBy(() -> RecordMapper.of(Record.class));
  }
}
