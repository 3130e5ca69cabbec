// Tells when a sanction applies everywhere in a simulated world.
//
// `game.ts` waits for that after an operator's call, so a test's next call already meets the sanction. It only reads.
import type { NodeId } from '../../base/id.ts';
import { type ServiceCall, serviceRequest, serviceValue } from '../../wire/calls/command.ts';
import { decidedSanctions, MODERATION, type Sanction, sanctionsKnown } from '../../wire/staff/sanction-calls.ts';
import { EVERYBODY } from '../../world/core/sanctions.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { TestPlayer } from './player.ts';
import type { VirtualTime } from './virtual-time.ts';

/** An election ends within this time. After it, the operator's call returns even if a log still lacks the sanction. */
const SPREAD_MS_MAX = 5_000;

interface ReadableLog {
  read(request: Uint8Array): Uint8Array;
}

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
    const cluster = this.#cluster;
    const { topology, plan } = cluster.world;
    const groups = topology.groups.map(({ number }) => {
      const node = cluster.leaderOf(number);
      return { node, log: cluster.globals.get(node ?? 0)?.groups.get(number) };
    });
    const regions = (plan.regions === undefined ? [] : topology.regions).map(({ number }) => {
      const node = cluster.primaryOf(number);
      return { node, log: cluster.regions.get(node ?? 0)?.sets.get(number) };
    });
    return [...groups, ...regions].every(({ node, log }) => {
      if (node === undefined) return false;
      return !this.#reaches(from, node) || (read(log, sanctionsKnown, {})?.upTo ?? change) >= change;
    });
  }

  #doGatewaysKnow({ player, change }: Sanction, from: number): boolean {
    return [...this.#cluster.regions].every(
      ([node, { sanctions }]) =>
        !this.#reaches(from, node) || sanctions?.of(player).some((known) => known.change >= change) === true,
    );
  }

  #reaches(from: number, to: number): boolean {
    return from === to || this.#cluster.world.network.isLinked(from as NodeId, to as NodeId);
  }
}

function read<Args, Value>(
  log: ReadableLog | undefined,
  call: ServiceCall<Args, Value>,
  args: Args,
): Value | undefined {
  return log && serviceValue(call, log.read(serviceRequest('query', call, args)));
}
