package io.halcyon.simulation;

import io.halcyon.txn.participant.Effect;
import io.halcyon.txn.participant.Input;
import io.halcyon.txn.participant.Participant;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.participant.ShardState;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.List;

/// Treats operations outside transactions as a node does, for one participant: writes are gathered
/// and evaluated in one step, and reads are admitted without a step and read from the store later.
final class TxnShortcuts {
  private final TxnSimulationContext context;
  private final NodeProcess node;
  private final TxnReplica replica;
  private final Participant participant;
  private final List<Input.RequestReceived> gathered = new ArrayList<>();
  private boolean admitting;

  TxnShortcuts(
      TxnSimulationContext context, NodeProcess node, TxnReplica replica, Participant participant) {
    this.context = context;
    this.node = node;
    this.replica = replica;
    this.participant = participant;
  }

  /// Returns whether a read is being admitted without a step.
  boolean isAdmitting() {
    return admitting;
  }

  /// Returns false if the call takes a step of its own.
  boolean take(long call, Request request) {
    if (request instanceof Request.Apply apply) {
      gathered.add(new Input.RequestReceived(call, mutated(apply)));
      if (gathered.size() == 1) {
        node.soon(this::evaluateGathered);
      }
      return true;
    }
    return request instanceof Request.Read read && read.reader() == null && admit(call, read);
  }

  private Request.Apply mutated(Request.Apply apply) {
    return context.hasMutation(TxnMutation.OPERATION_MISSES_ITS_GROUP)
        ? new Request.Apply(
            apply.txn(),
            apply.keys(),
            (_, at) -> apply.operation().evaluate(replica.state()::newest, at))
        : apply;
  }

  private void evaluateGathered() {
    if (!replica.runs(participant)) {
      return;
    }
    if (replica.ownership().busy()) {
      node.soon(this::evaluateGathered);
      return;
    }
    List<Input.RequestReceived> inputs = List.copyOf(gathered);
    gathered.clear();
    replica.step(inputs, inputs.getFirst().request());
  }

  private boolean admit(long call, Request.Read read) {
    boolean oneRange = read.spans().size() == 1 && read.limitEach() == 0;
    if (!oneRange && !read.spans().stream().allMatch(Span::isPoint)) {
      return false;
    }
    long readAt = read.readAt() == 0 ? node.hlc().tick() : read.readAt();
    admitting = true;
    boolean admitted = participant.tryAdmitRead(read.spans(), readAt);
    admitting = false;
    if (!admitted && !context.hasMutation(TxnMutation.DIRECT_READ_NOT_ADMITTED)) {
      return false;
    }
    node.soon(() -> {
      if (replica.runs(participant)) {
        context.count(TxnCoveragePoint.DIRECT_READ);
        respond(call, read, readAt);
      }
    });
    return true;
  }

  private void respond(long call, Request.Read read, long readAt) {
    List<Row> rows = new ArrayList<>();
    List<Span> rest = new ArrayList<>();
    long shown = 0;
    for (Span span : read.spans()) {
      if (span.isPoint()) {
        rows.add(new Row(span.start(), replica.state().at(span.start(), readAt)));
        shown = Math.max(shown, rows.getLast().version().timestamp());
      } else {
        ShardState.Page page = replica.state().scan(span, readAt, read.limit(), read.reverse());
        rows.addAll(page.rows());
        shown = page.shown();
        if (page.rest() != null) {
          rest.add(page.rest());
        }
      }
    }
    var response = new Response.Rows(readAt, rows, rest, List.of(), read.provisional() ? shown : 0);
    replica.reply(new Effect.Reply(call, response, shown, 0));
  }
}
