// Reads the topology from a copy of the group `world`, at each of its markers.
//
// The node's own topology may be ahead of that copy, or behind it. A reader gets the exact one, and needs no game code.
import { InvalidInputError } from '../../base/errors.ts';
import type { Entry } from '../../protocols/state-machine.ts';
import type { BackedLog } from '../../runtime/backed-log.ts';
import { decodeCommand, serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import type { TopologyPage } from '../../wire/topology/topology-calls.ts';
import { SINCE, WRITE } from '../changes/topology-log.ts';
import { withOthersRemoved, withParts } from '../changes/topology-parts.ts';
import { withHistory } from '../topology/lineage.ts';
import { storeCopies } from '../topology/store-plan.ts';
import type { Topology } from '../topology/topology.ts';
import type { Layout } from './format.ts';

export interface LayoutSource {
  topology(): Topology;
  readonly hasStore: boolean;
}

export class Layouts {
  readonly #log: BackedLog;
  readonly #source: LayoutSource;
  #last: { readonly own: Topology; readonly revision: number; readonly layout: Layout } | undefined;

  constructor(log: BackedLog, source: LayoutSource) {
    this.#log = log;
    this.#source = source;
  }

  /** Returns the same object for as long as nothing changes. */
  now(): Layout {
    const own = this.#source.topology();
    const revision = this.#page(Number.MAX_SAFE_INTEGER, '')?.latest ?? 0;
    if (this.#last?.own === own && this.#last.revision === revision) return this.#last.layout;
    const topology = revision === 0 ? own : this.#logged(own, revision);
    const layout = {
      topology: JSON.stringify(topology),
      logs: [...topology.groups, ...topology.regions].map(({ number }) => number),
      store: this.#source.hasStore ? storeCopies(topology) : [],
    };
    this.#last = { own, revision, layout };
    return layout;
  }

  isChangedBy({ kind, data }: Entry): boolean {
    try {
      return kind === 'command' && decodeCommand(data).call === WRITE.name;
    } catch (cause) {
      if (cause instanceof InvalidInputError) return false;
      throw cause;
    }
  }

  #logged(own: Topology, revision: number): Topology {
    let page = this.#page(0, '');
    const parts = [...(page?.parts ?? [])];
    while (page?.isLast === false) {
      page = this.#page(0, parts.at(-1)?.key ?? '');
      parts.push(...(page?.parts ?? []));
    }
    try {
      return withHistory(withParts(own, withOthersRemoved(parts, own), revision), { ...own, revision });
    } catch (cause) {
      // No node adopts a revision that it can't read, so the world runs by its own topology then.
      if (cause instanceof InvalidInputError || cause instanceof SyntaxError) return own;
      throw cause;
    }
  }

  #page(revision: number, after: string): TopologyPage | undefined {
    const { index, timeMs } = this.#log.state.mark;
    return serviceValue(SINCE, this.#log.machine.query(serviceQuery(SINCE, { revision, after }), index, timeMs));
  }
}
