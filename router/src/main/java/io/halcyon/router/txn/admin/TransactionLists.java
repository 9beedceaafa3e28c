package io.halcyon.router.txn.admin;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.ListTransactionsRequest;
import io.halcyon.proto.v1.ListTransactionsResponse;
import io.halcyon.proto.v1.TxnInfo;
import io.halcyon.router.txn.TransactionNames;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.TxnId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Filters, pages and analyzes the transaction lists that routers report. Stateless.
public final class TransactionLists {
  private static final int PAGE_DEFAULT = 1_000;
  private static final int PAGE_MAX = 10_000;

  private TransactionLists() {}

  /// Returns the requested page, the oldest transaction first.
  ///
  /// @throws HalcyonException with `Invalid` if the request is invalid
  public static ListTransactionsResponse page(ListTransactionsRequest request, List<TxnInfo> all) {
    int limit = request.getLimit() == 0 ? PAGE_DEFAULT : request.getLimit();
    if (limit < 0 || limit > PAGE_MAX || request.getMinAgeMillis() < 0) {
      throw new HalcyonException(new Failure.Invalid("limit or age out of range"));
    }
    NavigableMap<Owner, TxnInfo> byAge = byAge(all);
    if (!request.getPageToken().isEmpty()) {
      byAge = byAge.tailMap(owner(request.getPageToken().toStringUtf8()), false);
    }
    Set<Owner> blocking =
        all.stream()
            .flatMap(info -> info.getWaitsForList().stream())
            .map(TransactionLists::owner)
            .collect(Collectors.toSet());
    List<Map.Entry<Owner, TxnInfo>> wanted =
        byAge.entrySet().stream()
            .filter(each -> each.getValue().getAgeMillis() >= request.getMinAgeMillis())
            .filter(each ->
                !request.getOnlyBlockedOrBlocking()
                    || each.getValue().getWaitsForCount() > 0
                    || blocking.contains(each.getKey()))
            .toList();
    ListTransactionsResponse.Builder page = ListTransactionsResponse.newBuilder();
    wanted.stream().limit(limit).forEach(each -> page.addTransactions(each.getValue()));
    if (wanted.size() > limit) {
      Owner last = wanted.get(limit - 1).getKey();
      page.setNextPageToken(
          ByteString.copyFromUtf8(
              TransactionNames.of(new TxnId(last.request(), last.coordinator(), 0), null)));
    }
    return page.build();
  }

  /// Returns the blocking sessions of each waiting SQL session. 0 stands for transactions without a
  /// session, and for those of routers that did not respond.
  public static Map<Integer, SortedSet<Integer>> blockingSessions(List<TxnInfo> all) {
    Map<Owner, TxnInfo> known = byAge(all);
    Map<Integer, SortedSet<Integer>> blocking = new HashMap<>();
    for (TxnInfo waiter : all) {
      for (String name : waiter.getSession() == 0 ? List.<String>of() : waiter.getWaitsForList()) {
        blocking
            .computeIfAbsent(waiter.getSession(), _ -> new TreeSet<>())
            .add(known.getOrDefault(owner(name), TxnInfo.getDefaultInstance()).getSession());
      }
    }
    return blocking;
  }

  private static NavigableMap<Owner, TxnInfo> byAge(List<TxnInfo> all) {
    NavigableMap<Owner, TxnInfo> byAge = new TreeMap<>();
    all.forEach(info -> byAge.put(owner(info.getTransaction()), info));
    return byAge;
  }

  private static Owner owner(String name) {
    Owner owner = TransactionNames.owner(name);
    if (owner == null) {
      throw new HalcyonException(new Failure.Invalid("not the name of a transaction or a page"));
    }
    return owner;
  }
}
