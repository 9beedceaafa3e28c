package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;

/// `gen_random_uuid` and the functions of the extension `uuid-ossp` (RFC 9562, section 5).
final class UuidFunctions {
  private static final int BYTES = 16;

  /// The seconds from 1582-10-15, the epoch of version 1, to 1970.
  private static final long GREGORIAN_SECONDS = 12_219_292_800L;

  /// The bit that marks a node id as not being a MAC address.
  private static final long MULTICAST = 1L << 40;

  private UuidFunctions() {}

  static void define(KernelTable table) {
    table.vectors("gen_random_uuid", (_, rows, session) -> random(rows, session));
    table.any("uuid_generate_v1mc", (_, session) -> ofTime(session));
    table.two("uuid_generate_v3", (UUID space, String name) -> ofName(3, "MD5", space, name));
    table.two("uuid_generate_v5", (UUID space, String name) -> ofName(5, "SHA-1", space, name));
    table.any("uuid_nil", (_, _) -> new UUID(0, 0));
    for (var space : Map.of("dns", 0, "url", 1, "oid", 2, "x500", 4).entrySet()) {
      UUID id =
          UUID.fromString("6ba7b81%d-9dad-11d1-80b4-00c04fd430c8".formatted(space.getValue()));
      table.any("uuid_ns_" + space.getKey(), (_, _) -> id);
    }
  }

  /// Does not use the session's generator: applications use these UUIDs as secrets, so they must be
  /// unpredictable.
  private static Vector random(int rows, SessionContext session) {
    ByteBuffer bits = ByteBuffer.wrap(session.services().inputs().secret(rows * BYTES));
    VectorBuilder values = new VectorBuilder(PhysicalType.OBJECT, rows);
    for (int row = 0; row < rows; row++) {
      values.add(versioned(4, bits.getLong(), bits.getLong()));
    }
    return values.build();
  }

  private static UUID ofTime(SessionContext session) {
    long begins = (GREGORIAN_SECONDS + Calendar.EPOCH_SECONDS) * Calendar.MICROS_PER_SECOND;
    long ticks = (begins + session.services().clock().nowMicros()) * 10;
    long high = (ticks << 32) | ((ticks >>> 16) & 0xffff_0000L) | (ticks >>> 48);
    long node = ByteBuffer.wrap(session.services().inputs().secret(Long.BYTES)).getLong();
    return versioned(1, high, node | MULTICAST);
  }

  private static UUID ofName(int version, String algorithm, UUID space, String name) {
    byte[] text = name.getBytes(StandardCharsets.UTF_8);
    ByteBuffer both =
        ByteBuffer.allocate(BYTES + text.length)
            .putLong(space.getMostSignificantBits())
            .putLong(space.getLeastSignificantBits())
            .put(text);
    ByteBuffer hash = ByteBuffer.wrap(DigestFunctions.digest(algorithm, both.array()));
    return versioned(version, hash.getLong(), hash.getLong());
  }

  private static UUID versioned(long version, long high, long low) {
    return new UUID((high & ~0xf000L) | (version << 12), (low & (-1L >>> 2)) | Long.MIN_VALUE);
  }
}
