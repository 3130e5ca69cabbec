// Measures how busy this node is, and asks other nodes for the same.
//
// `zone-balancer.ts` asks the nodes of its realm. A node measures only when it's asked.
import { InvalidInputError } from '../../base/errors.ts';
import { boolean, decodeWith, encodeWith, type Infer, integer, list, object } from '../../wire/schema.ts';
import { CROWD_PLAYERS } from '../../wire/status/status.ts';
import { LOG_NUMBER_MAX, LOGS_MAX } from '../../wire/topology/topology-calls.ts';
import type { LinkedSetting } from '../links/node-links.ts';
import { shareOfCore, type TimedWork } from '../space/overload.ts';
import type { NodePlan } from '../topology/topology.ts';
import { type LogLoad, SAMPLE_MS } from './load-trend.ts';

const TOPIC = 'load';
const ANSWER_MS_MAX = 2_000;
const count = integer(0, Number.MAX_SAFE_INTEGER);
const report = object({
  percent: count,
  logs: list(object({ log: integer(1, LOG_NUMBER_MAX), players: count, isCrowd: boolean() }), LOGS_MAX),
});

export interface NodeLoad {
  readonly node: NodePlan;
  readonly load: number;
  /** The logs whose primary it is. */
  readonly logs: readonly LogLoad[];
}

export interface NodeLoadsOptions {
  /** Returns the logs whose primary this node is, except those whose players still come back after a failover. */
  ledLogs(): readonly Pick<LogLoad, 'log' | 'players'>[];
  /** A simulated node has no processor, so this many players count as a full core. */
  readonly playersPerCore?: (() => number | undefined) | undefined;
}

export class NodeLoads {
  readonly #setting: LinkedSetting;
  readonly #o: NodeLoadsOptions;
  #last: TimedWork | undefined;
  #load = 0;

  constructor(setting: LinkedSetting, options: NodeLoadsOptions) {
    [this.#setting, this.#o] = [setting, options];
    setting.links.requests.serve(TOPIC, () => Promise.resolve(encodeWith(report, this.#report())));
  }

  /** Leaves out the nodes that don't answer. */
  async of(nodes: readonly NodePlan[]): Promise<readonly NodeLoad[]> {
    return (await Promise.all(nodes.map((node) => this.#ask(node)))).filter((each) => each !== undefined);
  }

  async #ask(node: NodePlan): Promise<NodeLoad | undefined> {
    const reply = await this.#setting.links.requests.ask(node.id, TOPIC, new Uint8Array(0), ANSWER_MS_MAX);
    if (reply === undefined) return undefined;
    try {
      const { percent, logs } = decodeWith(report, reply);
      const load = percent / 100;
      return { node, load, logs: logs.map((log) => ({ ...log, load })) };
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      return undefined;
    }
  }

  #report(): Infer<typeof report> {
    const [logs, perCore] = [this.#o.ledLogs(), this.#o.playersPerCore?.()];
    const load = perCore === undefined ? this.#measure() : logs.reduce((sum, each) => sum + each.players, 0) / perCore;
    const crowd = perCore === undefined ? CROWD_PLAYERS : 1;
    return { percent: Math.round(100 * load), logs: logs.map((log) => ({ ...log, isCrowd: log.players >= crowd })) };
  }

  /** Several regions may ask at nearly the same time, and so short a span would say little. */
  #measure(): number {
    const { clock, machine } = this.#setting.ports;
    const [last, atMs, times] = [this.#last, clock.monotonicMs(), machine.workTimes?.()];
    if (times === undefined || atMs - (last?.atMs ?? -Infinity) < SAMPLE_MS / 2) return this.#load;
    this.#last = { ...times, atMs };
    this.#load = last === undefined ? 0 : Math.max(0, shareOfCore(last, this.#last));
    return this.#load;
  }
}
