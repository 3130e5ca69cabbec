// Tells the edits in a node's topology file from the values that are only old.
//
// `topology-log.ts` has one. The node keeps a file as its last one once the log has that file's edits. So an unchanged
// file never undoes a later change, and a crash never loses an edit.
import type { NodeId } from '../../base/id.ts';
import {
  asRecorded,
  contradictionsOf,
  isAtLastAddress,
  withAddressesOf,
  withEditsAt,
  withoutOldValues,
  withSettingsOf,
} from './file-edits.ts';
import { wasChanged } from './growth.ts';
import { networkOf } from './network.ts';
import type { Topology } from './topology.ts';

/** Stores the topology file whose edits the world took last from this node. */
export interface LastFile {
  /** It's `undefined` in a new folder. */
  readonly found: Topology | undefined;
  /** The file is durable when this returns. */
  keep(file: Topology): void;
}

export class StartFile {
  readonly #self: NodeId;
  readonly #file: Topology;
  /** Has only this node, with the address at which it listens. */
  readonly #listening: Topology;
  readonly #last: LastFile | undefined;

  /** The node runs with `first`. Without `last`, each value of the file counts as an edit. */
  constructor(self: NodeId, file: Topology, first: Topology, last: LastFile | undefined) {
    this.#self = self;
    this.#file = file;
    this.#listening = { ...first, nodes: first.nodes.filter(({ id }) => id === self) };
    this.#last = last;
  }

  /** Returns the topology with the edits that this node must record. */
  withEdits(now: Topology): Topology {
    return withEditsAt(this.#self, this.#edited(now), now);
  }

  /** Returns the topology with the new addresses that their nodes may not have recorded yet. */
  withAddresses(logged: Topology): Topology {
    // This runs at every change. Only a node whose address differs in one of the files can get another.
    const files = [this.#file, this.#listening];
    const nodes = this.#file.nodes.filter((node) => files.some((file) => !isAtLastAddress(node, file, logged)));
    if (nodes.length === 0) return logged;
    return withAddressesOf(this.#edited(logged, { ...this.#file, nodes, groups: [], regions: [] }), logged);
  }

  /** The log has this node's edits. */
  recorded(logged: Topology): void {
    this.#last?.keep(asRecorded(this.#self, this.#file, this.#before(logged), logged));
  }

  /** An edited setting is no contradiction, because the nodes of its log record it when they start. */
  contradictionsOf(file: Topology, now: Topology): readonly string[] {
    return contradictionsOf('the file', file, withSettingsOf(this.#edited(now), now));
  }

  #edited(now: Topology, file: Topology = this.#file): Topology {
    if (this.#last === undefined) return file;
    const edited = withoutOldValues(this.#self, file, this.#before(now), now);
    // `bluemarble world invite` gives a running node its new address.
    const isOpened = networkOf(now) !== undefined && networkOf(this.#listening) === undefined;
    return isOpened ? edited : withAddressesOf(this.#listening, edited);
  }

  /** A new folder's file may be old, unless the world has never changed. */
  #before(now: Topology): Topology {
    return this.#last?.found ?? (wasChanged(now) ? this.#file : now);
  }
}
