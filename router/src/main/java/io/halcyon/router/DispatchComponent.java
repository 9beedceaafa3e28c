package io.halcyon.router;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.hlc.HlcBound;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.router.activity.CarrierScheduler;
import io.halcyon.router.activity.CpuQueue;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.router.dispatch.NodeConnections;
import io.halcyon.router.dispatch.NodeLinks;
import io.halcyon.router.kv.Admission;
import io.halcyon.router.kv.KvRequestHandler;
import io.halcyon.router.metrics.RouterMetrics;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.kv.KvPrograms;
import io.halcyon.router.txn.kv.ProgramExecutor;
import io.halcyon.router.txn.kv.TransactionSessions;
import io.halcyon.router.txn.shard.IntentResolver;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.FrameConfig;
import io.halcyon.rpc.HlcExchange;
import io.halcyon.rpc.memory.MessageMemoryPool;
import java.util.concurrent.ScheduledExecutorService;

/// A router's way to the shards: its connections, the dispatcher, transactions and key-value
/// requests.
record DispatchComponent(
    Admission admission,
    HlcExchange hlc,
    MessageMemoryPool pool,
    Dispatcher dispatcher,
    TxnShardClient shards,
    Transactions transactions,
    TransactionSessions txnSessions,
    ProgramExecutor programExecutor,
    KvRequestHandler kvHandler,
    CpuQueue cpu) {

  static DispatchComponent start(RouterContext context) {
    RouterConfig config = context.config();
    GuardedClock clock = context.clock();
    RouterMetrics metrics = context.metrics();
    EventLoops loops = context.loops();
    Admission admission = new Admission(config.admission(), context.gate());
    HlcExchange hlc = HlcExchange.of(new HlcClock(clock, ClockConfig.DEFAULT, HlcBound.NONE));
    NodeLinks links = context.environment().links(hlc).orElseGet(() -> connect(context, hlc));
    MessageMemoryPool pool = MessageMemoryPool.ofHeap(clock, loops.next());
    RouterGauges.register(metrics, pool);
    Dispatcher dispatcher =
        new Dispatcher(context.view(), links, pool, loops.next(), clock, config.retry(), metrics);
    dispatcher.setLabels(config.labels());
    ScheduledExecutorService txnTimers = loops.next();
    TxnShardClient shards =
        new TxnShardClient(dispatcher, txnTimers, config.transactions().callTimeout());
    Transactions transactions =
        new Transactions(
            shards,
            txnTimers,
            clock,
            config.transactions(),
            metrics.transactions(),
            context.gate());
    TransactionSessions txnSessions =
        new TransactionSessions(transactions, shards, dispatcher, admission, context.tracing());
    dispatcher.setBlockerResolver(new IntentResolver(shards));
    // Runs after the server has closed, so that in-flight transactions can still clean up their
    // intents and locks.
    context.onClose(() -> transactions.awaitEnd(config.closeGrace()));
    ProgramExecutor programExecutor =
        new ProgramExecutor(transactions, shards, dispatcher, admission, txnTimers);
    KvRequestHandler kvHandler =
        new KvRequestHandler(
            dispatcher,
            new KvPrograms(programExecutor),
            admission,
            transactions.protectedTimestamps(),
            clock,
            config.kv(),
            metrics);
    return new DispatchComponent(
        admission,
        hlc,
        pool,
        dispatcher,
        shards,
        transactions,
        txnSessions,
        programExecutor,
        kvHandler,
        cpuQueue(context, dispatcher));
  }

  private static NodeLinks connect(RouterContext context, HlcExchange hlc) {
    NodeConnections connections =
        new NodeConnections(
            context.view(),
            context.config().connectionsPerNode(),
            FrameConfig.DEFAULT,
            context.loops(),
            hlc);
    context.onClose(connections::close);
    return connections;
  }

  private static CpuQueue cpuQueue(RouterContext context, Dispatcher dispatcher) {
    ScheduledExecutorService loop = context.loops().next();
    CpuQueue cpu =
        new CpuQueue(
            CarrierScheduler.usualCount(),
            context.clock(),
            dispatcher.tenants()::weigh,
            (task, nanos) -> LoopTimer.after(loop, nanos, task));
    context
        .metrics()
        .gauge(
            "halcyon.router.cpu.queue.waiting",
            "Long statements waiting for their tenant's turn at the cores",
            cpu.queue()::waiting);
    context
        .metrics()
        .gauge(
            "halcyon.router.cpu.queue.waited.seconds",
            "Time that long statements have waited for their turns so far",
            cpu.queue()::waitedSeconds);
    return cpu;
  }
}
