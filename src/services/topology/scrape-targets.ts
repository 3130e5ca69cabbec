// Lists a world's nodes for Prometheus, in the format of its HTTP service discovery.
//
// Every node serves the list at `/v1/targets`, so monitoring follows `node add` and `node drain` by itself.
import { atHost } from '../../base/host.ts';
import type { Topology } from './topology.ts';

export interface ScrapeTarget {
  readonly targets: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

/** Each node's `instance` is its name, which stays when the node is replaced. */
export function scrapeTargets({ nodes }: Topology): readonly ScrapeTarget[] {
  return nodes.map(({ name, host, httpPort, site }) => ({
    targets: [atHost(host, httpPort)],
    labels: { instance: name, ...(site === undefined ? {} : { site }) },
  }));
}
