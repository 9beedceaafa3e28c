package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.text.scalar.NetworkText;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Network;
import java.math.BigInteger;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/// Functions and operators of `inet` and `cidr`, except their comparisons.
final class NetworkFunctions {
  private NetworkFunctions() {}

  static void define(KernelTable table) {
    one(table, "network_host", NetworkText::host);
    one(table, "network_show", a -> NetworkText.write(a, true));
    one(table, "inet_abbrev", a -> NetworkText.write(a, false));
    one(table, "network_family", a -> a.width() == Network.V4 ? 4 : 6);
    one(table, "network_masklen", Network::bits);
    one(table, "network_network", Network::network);
    one(table, "inet_to_cidr", Network::network);
    one(table, "network_broadcast", a -> a.at(a.address().or(a.hostMask())));
    one(table, "network_hostmask", a -> a.at(a.hostMask()).withBits(a.width()));
    one(table, "network_netmask", a -> inverted(a.at(a.hostMask())).withBits(a.width()));
    one(table, "inetnot", NetworkFunctions::inverted);
    two(table, "network_sub", (a, b) -> b.contains(a) && b.bits() < a.bits());
    two(table, "network_subeq", (a, b) -> b.contains(a));
    two(table, "network_sup", (a, b) -> a.contains(b) && a.bits() < b.bits());
    two(table, "network_supeq", Network::contains);
    two(table, "network_overlap", (a, b) -> a.contains(b) || b.contains(a));
    two(table, "inet_same_family", (a, b) -> a.width() == b.width());
    two(table, "inet_merge", NetworkFunctions::merged);
    two(table, "inetand", (a, b) -> combined(a, b, "AND", BigInteger::and));
    two(table, "inetor", (a, b) -> combined(a, b, "OR", BigInteger::or));
    two(table, "inetmi", NetworkFunctions::distance);
    table.two("inetpl", (Bytes a, Long n) -> moved(a, BigInteger.valueOf(n)));
    table.two("int8pl_inet(bigint, inet)", (Long n, Bytes a) -> moved(a, BigInteger.valueOf(n)));
    table.two("inetmi_int8", (Bytes a, Long n) -> moved(a, BigInteger.valueOf(n).negate()));
    table.two("inet_set_masklen", (Bytes a, Integer bits) -> masked(a, bits).carried());
    table.two("cidr_set_masklen", (Bytes a, Integer bits) -> masked(a, bits).network().carried());
  }

  private static void one(KernelTable table, String name, Function<Network, Object> function) {
    table.one(name, (Bytes a) -> carried(function.apply(Network.of(a))));
  }

  private static void two(
      KernelTable table, String name, BiFunction<Network, Network, Object> function) {
    table.two(name, (Bytes a, Bytes b) -> carried(function.apply(Network.of(a), Network.of(b))));
  }

  private static Object carried(Object result) {
    return result instanceof Network network ? network.carried() : result;
  }

  private static Network inverted(Network value) {
    return value.at(value.withBits(0).hostMask().andNot(value.address()));
  }

  private static Network merged(Network a, Network b) {
    if (a.width() != b.width()) {
      throw Failures.invalidParameter("cannot merge addresses from different families");
    }
    return a.withBits(a.commonBits(b)).network();
  }

  private static Network combined(
      Network a, Network b, String verb, BinaryOperator<BigInteger> operation) {
    if (a.width() != b.width()) {
      throw Failures.invalidParameter("cannot %s inet values of different sizes".formatted(verb));
    }
    return a.at(operation.apply(a.address(), b.address())).withBits(Math.max(a.bits(), b.bits()));
  }

  private static long distance(Network a, Network b) {
    BigInteger distance = combined(a, b, "subtract", BigInteger::subtract).address();
    if (distance.bitLength() >= Long.SIZE) {
      throw outOfRange();
    }
    return distance.longValue();
  }

  private static Bytes moved(Bytes carried, BigInteger by) {
    Network value = Network.of(carried);
    BigInteger address = value.address().add(by);
    if (address.signum() < 0 || address.bitLength() > value.width()) {
      throw outOfRange();
    }
    return value.at(address).carried();
  }

  private static Network masked(Bytes carried, int bits) {
    Network value = Network.of(carried);
    if (bits < -1 || bits > value.width()) {
      throw Failures.invalidParameter("invalid mask length: " + bits);
    }
    return value.withBits(bits == -1 ? value.width() : bits);
  }

  private static SqlError outOfRange() {
    return new SqlError(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "result is out of range");
  }
}
