// Finds out whether a gateway has reached the leader of every group once. Then it can serve players.
//
// `region-node.ts` has one. A gateway stays ready afterwards, because positions need no group. A gateway of a site must
// also start while its site is cut off, so after a while it needs only its site's group.
import type { NodeId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import { encodeQuery } from '../../wire/calls/command.ts';
import { homeGroupOf } from '../topology/sites.ts';
import type { Topology } from '../topology/topology.ts';
import type { AskingRoute } from './group-calls.ts';
import { ASK_DEADLINE_MS } from './route.ts';
import { groupsUsedBy } from '../topology/realms.ts';

/** No feature has such a call. A group refuses it, and that shows that it can be reached. */
const REACHABLE: Uint8Array = encodeQuery({ player: 0, call: 'reachable', args: new Uint8Array(0) });
/** Groups that run have answered by then. */
const OTHER_SITES_MS = 5_000;

interface ReachSetting {
  readonly topology: Pick<Topology, 'groups' | 'nodes' | 'realms'>;
  readonly node: NodeId;
  readonly ports: { readonly clock: Pick<Clock, 'monotonicMs'> };
}

export class Reach {
  readonly #route: AskingRoute;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #unreached: Set<number>;
  /** The number of the placement group of this node's site, if it has one. */
  readonly #site: number | undefined;
  readonly #patientUntilMs: number;

  constructor(route: AskingRoute, { topology, node, ports: { clock } }: ReachSetting) {
    const home = homeGroupOf(topology, node);
    this.#route = route;
    this.#clock = clock;
    this.#site = home?.site === undefined ? undefined : home.number;
    this.#patientUntilMs = clock.monotonicMs() + OTHER_SITES_MS;
    const needed = groupsUsedBy(topology, node).filter(
      ({ number, site }) => site === undefined || number === this.#site,
    );
    this.#unreached = new Set(needed.map(({ number }) => number));
  }

  get isDone(): boolean {
    if (this.#unreached.size === 0) return true;
    const hasSite = this.#site !== undefined && !this.#unreached.has(this.#site);
    return hasSite && this.#clock.monotonicMs() >= this.#patientUntilMs;
  }

  start(): void {
    for (const group of this.#unreached) this.#ask(group);
  }

  #ask(group: number): void {
    this.#route.ask({
      group,
      mode: 'query',
      body: REACHABLE,
      deadlineMs: ASK_DEADLINE_MS,
      answer: ({ kind }) => {
        if (kind === 'answered') this.#unreached.delete(group);
        else this.#ask(group);
      },
    });
  }
}
