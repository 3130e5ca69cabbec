// Makes a game a twin test: it records the game, spreads its players over the shards, and has the record judged.
//
// `game.ts` has one with the option `twin`. The folder `../twin` does the comparing.
import { silently } from './this-process.ts';
import { shardsOf } from '../../services/topology/shards.ts';
import { topologyOfNodes } from '../cluster/shipped-node.ts';
import type { JudgedWorld } from '../judged-world.ts';
import type { PlayRecord } from '../twin/play-record.ts';
import { judgeTwin } from '../twin/twin-judge.ts';
import { AT_THE_END, type TwinReport } from '../twin/twin-report.ts';
import type { Growth } from './growth.ts';
import type { Group } from './places.ts';
import type { VirtualTime } from './virtual-time.ts';

/** The hub and two other shards let partners have different homes. */
export const TWIN_SHARDS = 3;
/** The rows are compared after each of these spans. They're uneven, so that no creature crosses an edge at all of them. */
const RESTS_MS: readonly number[] = [600, 130, 270];
/** After a difference at the end, the world gets this long for repeats that wait after a failover. */
const LONG_REST_MS = 8_000;

/** The options of a twin test. */
export interface TwinOptions {
  /** These rules may differ, such as `['land.build']`. */
  readonly accept?: readonly string[];
}

interface Twinned extends TwinOptions {
  readonly judged: JudgedWorld;
  readonly time: VirtualTime;
  readonly growth: Growth;
  readonly record: PlayRecord;
}

export class GameTwin {
  readonly record: PlayRecord;
  readonly #o: Twinned;
  readonly #housed = new Set<number>();

  constructor(options: Twinned) {
    this.#o = options;
    this.record = options.record;
  }

  /** Gives new players the shards in turn, and the hub last. With realms, they stay where they log in. */
  async house(player: number): Promise<void> {
    if (this.#o.judged.cluster.world.topology.realms !== undefined) return;
    const shards = shardsOf(this.#o.judged.cluster.world.topology).filter(
      ({ isOpening, drainedPercent }) => isOpening !== true && drainedPercent === undefined,
    );
    if (shards.length < 2 || this.#housed.has(player)) return;
    const shard = shards[this.#housed.add(player).size % shards.length];
    await this.#o.growth.moveToShard({ session: { player } }, shard?.name as Group);
  }

  /** Lets the world finish its work, and judges all that has happened. No fault may be in force. */
  async judge(): Promise<TwinReport> {
    this.record.mark('stopped');
    const report = await this.#judgeAfter(RESTS_MS);
    const mayBeUnderWay = [report.difference, ...report.accepted].some((each) => each?.where.endsWith(AT_THE_END));
    return mayBeUnderWay ? this.#judgeAfter([LONG_REST_MS, ...RESTS_MS]) : report;
  }

  async #judgeAfter(restsMs: readonly number[]): Promise<TwinReport> {
    const { judged, time, accept = [] } = this.#o;
    for (const ms of restsMs) {
      await time.untilTrue(() => false, ms, ms);
      this.record.mark('rested');
    }
    const { world } = judged.cluster;
    const histories = [...judged.invariants.histories, ...judged.regionInvariants.histories];
    const moments = this.record.committed(histories.map(([log, history]) => [log, history.applied()]));
    const judge = (): TwinReport => judgeTwin({ ...world, topology: topologyOfNodes(world) }, moments, accept);
    return silently(() => world.dice?.during(judge) ?? judge());
  }
}
