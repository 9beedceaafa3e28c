package io.halcyon.router.health;

import io.halcyon.proto.v1.RelayedLink;
import io.halcyon.router.admin.Finding;
import java.util.List;

/// Reports the broken links between routers and nodes. Stateless.
final class LinkFindings {
  private LinkFindings() {}

  static List<Finding> of(List<RelayedLink> links) {
    return links.stream()
        .map(link ->
            new Finding(
                Finding.Severity.WARNING,
                "router " + link.getRouter(),
                "cannot reach node %d, and sends through node %d"
                    .formatted(link.getNode(), link.getRelay()),
                "check the network and the firewall rules between this router and the RPC port of"
                    + " node %d; the router returns to the direct link by itself"
                        .formatted(link.getNode())))
        .toList();
  }
}
