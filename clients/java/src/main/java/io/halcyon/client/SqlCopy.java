package io.halcyon.client;

import com.google.protobuf.ByteString;
import io.halcyon.client.rpc.SqlStream;
import io.halcyon.proto.v1.SqlCopyData;
import io.halcyon.proto.v1.SqlCopyEnd;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// Transfers the data of a `COPY` that has been sent. Both directions return the number of rows.
record SqlCopy(SqlAnswer answer, SqlStream stream) {
  private static final int COPY_BYTES = 64 << 10;

  long in(InputStream data) throws IOException {
    String tag = "";
    try {
      for (SqlResponse each = answer.next(); each != null; each = answer.next()) {
        switch (each.getKindCase()) {
          case COPY_IN -> feed(data);
          case DONE -> tag = each.getDone().getTag();
          default -> throw notACopy();
        }
      }
    } finally {
      answer.abandon();
    }
    return count(tag);
  }

  private void feed(InputStream data) throws IOException {
    byte[] buffer = new byte[COPY_BYTES];
    boolean whole = false;
    try {
      for (int read = data.read(buffer); read >= 0; read = data.read(buffer)) {
        // Stop sending if the router has already responded with an error.
        if (stream.hasNext() || stream.hasEnded() || !answer.awaitCapacity()) {
          return;
        }
        ByteString bytes = ByteString.copyFrom(buffer, 0, read);
        answer.send(SqlRequest.newBuilder().setCopyData(SqlCopyData.newBuilder().setData(bytes)));
      }
      whole = true;
    } finally {
      if (!stream.hasEnded()) {
        String failure = whole ? "" : "the client has given up";
        answer.send(
            SqlRequest.newBuilder().setCopyEnd(SqlCopyEnd.newBuilder().setFailure(failure)));
      }
    }
  }

  long out(OutputStream sink) throws IOException {
    String tag = "";
    try {
      for (SqlResponse each = answer.next(); each != null; each = answer.next()) {
        switch (each.getKindCase()) {
          case COPY_OUT -> each.getCopyOut().getData().writeTo(sink);
          case DONE -> tag = each.getDone().getTag();
          default -> throw notACopy();
        }
      }
    } finally {
      answer.abandon();
    }
    return count(tag);
  }

  private static IllegalStateException notACopy() {
    return new IllegalStateException("the statement is not a COPY in this direction");
  }

  private static long count(String tag) {
    return tag.startsWith("COPY ") ? Long.parseLong(tag.substring("COPY ".length())) : 0;
  }
}
