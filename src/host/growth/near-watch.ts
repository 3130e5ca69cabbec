// Keeps an idle supervisor's cost flat as the world grows: it polls its own nodes, and one other machine.
//
// `run.ts` asks it each second while nobody watches. If it finds anything to do, `run.ts` polls the whole world, as it
// does for every command. All catching up and repairing starts from such a full poll.
import { lineageOf } from '../../services/topology/lineage.ts';
import { ageOf, lostIn } from '../../services/topology/topology.ts';
import { hasMissedPublish, isLater } from '../core/kept-code.ts';
import type { Machines } from '../machines/machines.ts';
import { nodesWithOldTopology } from '../status/awaited-members.ts';
import type { Watch } from '../status/watch.ts';
import { isHere } from '../core/world-folder.ts';
import type { LocalWorld } from './local-world.ts';
import type { Skip } from '../../wire/status/hangs.ts';
import { missingSkips } from '../core/kept-skips.ts';

/** After a replacement or a loss, the groups' leaders need some full polls to show what is left to do. */
const FULL_POLLS = 10;

export interface NearWatchOptions {
  readonly watch: Pick<Watch, 'view' | 'statusesOf'>;
  readonly local: Pick<LocalWorld, 'now' | 'isDrained' | 'learnFromNodes'>;
  /** It's absent in a world on one machine, where all nodes are near. */
  readonly machines: Pick<Machines, 'reportInTurn'> | undefined;
  /** The skips that this machine has stored. */
  readonly skips?: { readonly all: readonly Skip[] };
  /** Gets the statuses of this machine's nodes after each poll. */
  readonly polled: (statuses: Watch['statuses']) => void;
}

export class NearWatch {
  readonly #o: NearWatchOptions;
  #turn = 0;
  #age = 0;
  #fullPollsLeft = 0;

  constructor(options: NearWatchOptions) {
    this.#o = options;
  }

  /** Polls, and takes over a later topology. Returns false if the whole world must be polled. */
  async isEnough(): Promise<boolean> {
    const { watch, local, machines } = this.#o;
    if (machines === undefined || local.isDrained || this.#isRepairing()) return false;
    const own = local.now.topology.nodes.filter(({ name }) => isHere(local.now, name));
    const [statuses, report] = await Promise.all([watch.statusesOf(own), machines.reportInTurn(this.#turn++)]);
    this.#o.polled(statuses);
    // A full poll learns of a later topology too, and reports it if the disk refuses that topology.
    const isSaved = await local.learnFromNodes(statuses).then(
      () => true,
      () => false,
    );
    const { topology, published } = local.now;
    const isMachineBehind =
      report !== undefined &&
      (lineageOf(topology, report.topology).kind === 'earlier' ||
        isLater(report.published, published) ||
        missingSkips(this.#o.skips?.all ?? [], report.skips ?? []).length > 0);
    const hasOtherCode = statuses.values().some((status) => hasMissedPublish(status, local.now));
    return isSaved && !isMachineBehind && !hasOtherCode && nodesWithOldTopology(topology, statuses).length === 0;
  }

  #isRepairing(): boolean {
    const { topology } = this.#o.local.now;
    const isAwaited = this.#o.watch.view.troubles.some(({ about }) => about === 'replacement');
    if (ageOf(topology) !== this.#age || isAwaited || lostIn(topology).length > 0) this.#fullPollsLeft = FULL_POLLS;
    else this.#fullPollsLeft = Math.max(0, this.#fullPollsLeft - 1);
    this.#age = ageOf(topology);
    return this.#fullPollsLeft > 0;
  }
}
