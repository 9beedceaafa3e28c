package io.halcyon.node.replica.read;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.txn.ParticipantCall;
import io.halcyon.node.replica.txn.ParticipantCallQueue;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Row;
import java.util.ArrayList;
import java.util.List;

/// One read outside a transaction that the participant serves, in several calls if the result is
/// large. Used by one thread at a time.
final class ParticipantRead implements ParticipantCall.RowsReply {
  private final ParticipantCallQueue callQueue;
  private final Query query;
  private final Reply reply;
  private final Ownership checked;
  private final List<Row> rows = new ArrayList<>();
  private Request.Read request;
  private long rowBytes;

  /// @param checked the ownership against which its keys were checked
  ParticipantRead(
      ParticipantCallQueue callQueue, Query query, Reply reply, Ownership checked, long readAt) {
    this.callQueue = callQueue;
    this.query = query;
    this.reply = reply;
    this.checked = checked;
    this.request = query.toParticipantRead(readAt);
  }

  void submit() {
    callQueue.read(new ParticipantCall.Read(request, this, checked));
  }

  @Override
  public void rows(Response.Rows found) {
    rows.addAll(found.rows());
    boolean points = request.spans().getFirst().isPoint();
    if (points && !found.rest().isEmpty()) {
      request =
          new Request.Read(
              null, found.readAt(), found.rest(), 0, request.reverse(), request.known());
      submit();
      return;
    }
    Response.Rows all = new Response.Rows(found.readAt(), rows, found.rest());
    try {
      reply.ok(query.encodeResponse(all));
    } catch (HalcyonException e) {
      reply.fail(e.failure());
    }
  }

  @Override
  public boolean reserve(long bytes) {
    rowBytes += bytes;
    Failure tooMany = Queries.checkResponseSize(rowBytes);
    if (tooMany != null) {
      reply.fail(tooMany);
    }
    return tooMany == null && reply.reserve(rowBytes);
  }

  @Override
  public void fail(Failure failure) {
    reply.fail(failure);
  }
}
