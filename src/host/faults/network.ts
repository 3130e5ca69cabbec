// Tracks the faults injected into a world's links. It adds and removes them by name, and notifies the affected nodes.
//
// `run.ts` owns one for the operator, and `chaos/cluster` one for its fault tests. A link may have several faults:
// delays add up, and the worst cut wins. The latencies of `--wan` aren't faults, so `fault heal` leaves them. Each node
// applies faults to what it sends. So a fault from A to B goes to A, and again when A restarts.
import {
  DELAY_MS_MAX,
  type FaultyLink,
  type LinkFault,
  type LinkFaults,
  LOSS_MAX,
} from '../../wire/peers/link-faults.ts';
import type { Topology } from '../../services/topology/topology.ts';

/** More faults at once are probably a mistake. The operator must heal before adding more. */
export const FAULTS_MAX = 16;

/** A fault on one direction of a link. `from` and `to` are node names. */
export interface DirectedFault {
  readonly from: string;
  readonly to: string;
  readonly fault: LinkFault;
}

export const HEALTHY: LinkFault = { cut: 'no', delayMs: 0, jitterMs: 0, lossPerMille: 0 };

export interface NetworkOptions {
  /** The current topology. A replaced node has a new ID. */
  readonly topology: Topology;
  /** The permanent delays. Faults add to them. */
  readonly base: readonly DirectedFault[];
  /** Sends a node the current faults of its links. The message is lost if the node isn't running. */
  notify(node: string, faults: LinkFaults): void;
}

export class Network {
  readonly #options: NetworkOptions;
  readonly #faults = new Map<string, readonly DirectedFault[]>();

  constructor(options: NetworkOptions) {
    this.#options = options;
  }

  /** The names of the active faults, oldest first. */
  get faults(): readonly string[] {
    return [...this.#faults.keys()];
  }

  /** Adds a fault, or replaces the fault of the same name. Returns false if there are too many. */
  lay(name: string, links: readonly DirectedFault[]): boolean {
    const before = this.#faults.get(name) ?? [];
    if (this.#faults.size >= FAULTS_MAX && !this.#faults.has(name)) return false;
    this.#faults.set(name, links);
    this.#notifyAll([...before, ...links]);
    return true;
  }

  /** Removes one fault. */
  lift(name: string): void {
    const links = this.#faults.get(name) ?? [];
    this.#faults.delete(name);
    this.#notifyAll(links);
  }

  /** Removes all faults, and returns their names. */
  heal(): readonly string[] {
    const names = this.faults;
    const links = [...this.#faults.values()].flat();
    this.#faults.clear();
    this.#notifyAll(links);
    return names;
  }

  /** Sends all faults again after nodes were replaced, so the new nodes inherit them. */
  retell(): void {
    this.#notifyAll([...this.#options.base, ...[...this.#faults.values()].flat()]);
  }

  /** Returns the faults to send to a starting node, or `undefined` if its links are healthy. */
  reportedAtStart(node: string): LinkFaults | undefined {
    const reported = this.#reportedTo(node);
    return reported.links.length === 0 ? undefined : reported;
  }

  #notifyAll(links: readonly DirectedFault[]): void {
    for (const node of new Set(links.map(({ from }) => from))) {
      this.#options.notify(node, this.#reportedTo(node));
    }
  }

  #reportedTo(node: string): LinkFaults {
    const merged = new Map<string, LinkFault>();
    for (const { from, to, fault } of [...this.#options.base, ...[...this.#faults.values()].flat()]) {
      if (from === node && to !== node) merged.set(to, mergeOf(merged.get(to) ?? HEALTHY, fault));
    }
    const links = [...merged].flatMap(([to, fault]): FaultyLink[] => {
      const plan = this.#options.topology.nodes.find(({ name }) => name === to);
      return plan === undefined ? [] : [{ to: plan.id, ...fault }];
    });
    return { kind: 'link-faults', links };
  }
}

/** Puts the fault on all links between different sides, in both directions. */
export function between(sides: readonly (readonly string[])[], fault: LinkFault): readonly DirectedFault[] {
  return sides.flatMap((side, place) =>
    sides.flatMap((other, otherPlace) => (place === otherPlace ? [] : oneWay(side, other, fault))),
  );
}

/** Puts the fault on the links from each node of one side to each node of the other. */
export function oneWay(from: readonly string[], to: readonly string[], fault: LinkFault): readonly DirectedFault[] {
  return from.flatMap((each) =>
    to.filter((other) => other !== each).map((other) => ({ from: each, to: other, fault })),
  );
}

/** Combines two faults on the same link. */
function mergeOf(one: LinkFault, other: LinkFault): LinkFault {
  const cuts = [one.cut, other.cut];
  const passing = (LOSS_MAX - one.lossPerMille) * (LOSS_MAX - other.lossPerMille);
  return {
    cut: cuts.includes('reset') ? 'reset' : cuts.includes('silent') ? 'silent' : 'no',
    delayMs: Math.min(DELAY_MS_MAX, one.delayMs + other.delayMs),
    jitterMs: Math.min(DELAY_MS_MAX, one.jitterMs + other.jitterMs),
    lossPerMille: LOSS_MAX - Math.floor(passing / LOSS_MAX),
  };
}

/** Describes a link's fault in a few words. */
export function describeFault({ cut, delayMs, jitterMs, lossPerMille }: LinkFault): string {
  if (cut !== 'no') return cut === 'reset' ? 'links broken' : 'frames vanish';
  const words: string[] = [];
  if (delayMs > 0) words.push(`${delayMs}${jitterMs > 0 ? ` +- ${jitterMs}` : ''} ms`);
  if (lossPerMille > 0) words.push(`${lossPerMille / 10} % lost`);
  return words.join(', ') || 'no fault';
}
