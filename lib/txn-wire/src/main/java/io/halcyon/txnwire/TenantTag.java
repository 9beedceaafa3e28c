package io.halcyon.txnwire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.WeightedTenant;
import io.halcyon.proto.internal.v1.TxnCall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/// The fields `tenant` and `tenant_weights`, which `TxnCall` and `Call` have under the same
/// numbers. A node reads them without decoding the request, in order to queue it. Older nodes
/// ignore them. Stateless.
public final class TenantTag {
  private static final int TENANT = TxnCall.TENANT_FIELD_NUMBER;
  private static final int WEIGHTS = TxnCall.TENANT_WEIGHTS_FIELD_NUMBER;
  private static final int BYTES =
      CodedOutputStream.computeFixed64Size(TENANT, 0)
          + CodedOutputStream.computeFixed32Size(WEIGHTS, 0);

  /// The limits on the size of requests are multiples of this.
  private static final int LIMIT_STEP = 1 << 20;

  private TenantTag() {}

  /// Returns an encoded request with the fields added. The cluster's own work has none, and neither
  /// has a request that they might make too long.
  public static byte[] append(byte[] request, WeightedTenant owner) {
    Tenant tenant = owner.tenant();
    if (tenant.equals(Tenant.SYSTEM) || Math.floorMod(-request.length, LIMIT_STEP) < BYTES) {
      return request;
    }
    byte[] tagged = Arrays.copyOf(request, request.length + BYTES);
    CodedOutputStream out = CodedOutputStream.newInstance(tagged, request.length, BYTES);
    try {
      out.writeFixed64(TENANT, (long) tenant.database() << 32 | tenant.role());
      out.writeFixed32(WEIGHTS, owner.databaseWeight() << 16 | owner.roleWeight());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return tagged;
  }

  /// Returns the tenant of an encoded request; {@link WeightedTenant#SYSTEM} if it names none.
  public static WeightedTenant read(byte[] buffer, int offset, int length) {
    CodedInputStream in = CodedInputStream.newInstance(buffer, offset, length);
    long tenant = 0;
    int weights = 0;
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (tag == (TENANT << 3 | WireFormat.WIRETYPE_FIXED64)) {
          tenant = in.readFixed64();
        } else if (tag == (WEIGHTS << 3 | WireFormat.WIRETYPE_FIXED32)) {
          weights = in.readFixed32();
        } else if (!in.skipField(tag)) {
          break;
        }
      }
    } catch (IOException _) {
      return WeightedTenant.SYSTEM; // decoding reports the malformed request
    }
    int databaseWeight = weights >>> 16;
    int roleWeight = weights & 0xFFFF;
    return databaseWeight == 0 || roleWeight == 0
        ? WeightedTenant.SYSTEM
        : new WeightedTenant(
            new Tenant((int) (tenant >>> 32), (int) tenant), databaseWeight, roleWeight);
  }
}
