package io.halcyon.sql.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.numeric.NumericArithmetic;
import io.halcyon.sql.text.scalar.NumericText;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Numeric;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.random.RandomGenerator;

class CompactNumericPropertyTest {
  @SeededTest(runs = 5)
  void arithmeticAgreesWithBigDecimal(RandomGenerator random) {
    for (int i = 0; i < 2_000; i++) {
      BigDecimal a = number(random);
      BigDecimal b =
          random.nextInt(8) == 0 ? a.setScale(a.scale() + random.nextInt(20)) : number(random);
      Numeric x = Numeric.of(a);
      Numeric y = Numeric.of(b);
      assertThat(NumericArithmetic.add(x, y).decimal()).isEqualTo(a.add(b));
      assertThat(NumericArithmetic.subtract(x, y).decimal()).isEqualTo(a.subtract(b));
      assertThat(NumericArithmetic.multiply(x, y).decimal()).isEqualTo(a.multiply(b));
      assertThat(x.compareTo(y)).isEqualTo(a.compareTo(b));
      assertThat(x.signum()).isEqualTo(a.signum());
      assertThat(x.hashCode()).isEqualTo(a.stripTrailingZeros().hashCode());
    }
  }

  @SeededTest(runs = 5)
  void storedBytesAreThoseOfBigInteger(RandomGenerator random) {
    for (int i = 0; i < 2_000; i++) {
      BigDecimal number = number(random);
      ByteSink expected = new ByteSink();
      expected.octet(0);
      expected.unsigned(number.scale());
      expected.bytes(number.unscaledValue().toByteArray());
      ByteSink written = new ByteSink();
      ValueCodec.write(Types.NUMERIC, Numeric.of(number), written);
      assertThat(written.toBytes()).isEqualTo(expected.toBytes());
      assertThat(ValueCodec.read(Types.NUMERIC, new ByteSource(written.toBytes())))
          .hasToString(number.toPlainString());
    }
  }

  @SeededTest(runs = 5)
  void textIsReadAsByBigDecimal(RandomGenerator random) {
    for (int i = 0; i < 2_000; i++) {
      String text = number(random).toPlainString();
      text = random.nextBoolean() ? text : text.replaceFirst("^(-?)0\\.", "$1.");
      text = random.nextBoolean() || text.startsWith("-") ? text : "+" + text;
      text = random.nextBoolean() || text.contains(".") ? text : text + ".";
      assertThat(NumericText.read(text).decimal()).isEqualTo(new BigDecimal(text));
    }
  }

  private static BigDecimal number(RandomGenerator random) {
    BigInteger digits =
        switch (random.nextInt(4)) {
          case 0 -> BigInteger.TWO.pow(random.nextInt(61, 65));
          case 1 -> BigInteger.TWO.pow(random.nextInt(70));
          case 2 -> BigInteger.TEN.pow(random.nextInt(21));
          default -> BigInteger.valueOf(random.nextLong() >> random.nextInt(64));
        };
    digits = digits.add(BigInteger.valueOf(random.nextInt(-1, 2)));
    return new BigDecimal(
        random.nextBoolean() ? digits : digits.negate(),
        random.nextInt(random.nextBoolean() ? 2 : 22));
  }
}
