// Tells when a sanction applies everywhere in a simulated world.
//
// `game.ts` waits for that after an operator's call, so a test's next call already meets the sanction. It only reads.
import { decidedSanctions, MODERATION, type Sanction, sanctionsKnown } from '../../wire/staff/sanction-calls.ts';
import { EVERYBODY } from '../../world/core/sanctions.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { TestPlayer } from './player.ts';
import { holdsInReachedLogs, reaches, read, type ReadableLog } from './reached-logs.ts';
import type { VirtualTime } from './virtual-time.ts';

/** An election ends within this time. After it, the operator's call returns even if a log still lacks the sanction. */
const SPREAD_MS_MAX = 5_000;

export class SanctionWatch {
  readonly #cluster: Cluster;
  readonly #time: VirtualTime;
  readonly #players: ReadonlyMap<string, TestPlayer>;
  /** The last change that a call has waited for. */
  #upTo = 0;

  constructor(cluster: Cluster, time: VirtualTime, players: ReadonlyMap<string, TestPlayer>) {
    this.#players = players;
    this.#cluster = cluster;
    this.#time = time;
  }

  /** Waits until all reachable logs and gateways know the new sanctions, if this group is the one that decides them. */
  async spreadFrom(group: number | undefined): Promise<void> {
    const home = this.#cluster.world.topology.groups.find(({ features }) => features.includes(MODERATION));
    if (group === undefined || group !== home?.number) return;
    const leader = this.#cluster.leaderOf(group);
    const latest = this.#takeLatest(this.#cluster.globals.get(leader ?? 0)?.groups.get(group));
    if (leader === undefined || latest === undefined) return;
    const isSpread = (): boolean => this.#doLogsKnow(latest, leader) && this.#doGatewaysKnow(latest, leader);
    await this.#time.untilTrue(isSpread, SPREAD_MS_MAX);
    if (latest.kind !== 'signed-out' && latest.kind !== 'ended') return;
    // A call on a link that the gateway has closed would be `uncertain`.
    const concerned = [...this.#players.values()].filter(({ player }) => [player, EVERYBODY].includes(latest.player));
    await this.#time.untilTrue(() => concerned.every(({ isSettled }) => isSettled), SPREAD_MS_MAX);
  }

  /** Returns the latest change, or `undefined` if there is no new one. */
  #takeLatest(log: ReadableLog | undefined): Sanction | undefined {
    let latest: Sanction | undefined;
    for (;;) {
      const last = read(log, decidedSanctions, { after: this.#upTo })?.list.at(-1);
      if (last === undefined) return latest;
      latest = last;
      this.#upTo = last.change;
    }
  }

  #doLogsKnow({ change }: Sanction, from: number): boolean {
    return holdsInReachedLogs(this.#cluster, from, (log) => (read(log, sanctionsKnown, {})?.upTo ?? change) >= change);
  }

  #doGatewaysKnow({ player, change }: Sanction, from: number): boolean {
    return [...this.#cluster.regions].every(
      ([node, { sanctions }]) =>
        !reaches(this.#cluster, from, node) || sanctions?.of(player).some((known) => known.change >= change) === true,
    );
  }
}
