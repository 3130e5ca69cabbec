// `fault chaos --stop-hub`: takes the hub's majority away for the whole drill, and checks that the other homes go on.
//
// Traders also deal with the hub's players, so their slots soon wait there. The neighbours of this file deal only with
// each other, one gift after the other.
import { StartError } from '../adapters/node/start-error.ts';
import type { Random } from '../base/random.ts';
import { hasHomes, nearbyShards, shardsOf } from '../services/topology/homes.ts';
import { nodeName, type Topology } from '../services/topology/topology.ts';
import { firstHomeOf } from '../wire/economy/journeys.ts';
import type { WorldView } from '../wire/status/world-view.ts';
import { check, type Check } from './check.ts';
import { Party } from './party.ts';
import { shuffled, type Strike } from './schedule.ts';

const NEIGHBOURS = { count: 12, firstNumber: 9_000, deadlineMs: 15_000 } as const;
const FIRST_MS = 2_000;
/** The homes may have to elect new leaders, because they lose members too. */
const PAUSE_MS_MAX = 10_000;

/** Gives the hub every second member. Without its first and last one, all other groups keep their majority. */
export function withSmallHub(topology: Topology): Topology {
  const [hub] = shardsOf(topology);
  if (!hasHomes(topology) || hub?.members.length !== 5)
    throw new StartError('--stop-hub needs homes on five global nodes. Add --shards 3 --topology standard.');
  const members = hub.members.filter((_id, at) => at % 2 === 0);
  const groups = topology.groups.map((group) => (group === hub ? { ...hub, members, founders: members } : group));
  return { ...topology, groups };
}

export function hubStop(topology: Topology, forMs: number): readonly Strike[] {
  const nodes = (shardsOf(topology)[0]?.members ?? []).toSpliced(1, 1).map((id) => nodeName(topology, id));
  const deed = { kind: 'process', action: 'kill', nodes } as const;
  return forMs > FIRST_MS ? [{ atMs: FIRST_MS, forMs: forMs - FIRST_MS, nemesis: 'kill', deed }] : [];
}

export class Neighbours {
  readonly party: Party;
  readonly #topology: Topology;
  readonly #giftsMs: number[] = [];
  readonly #leaderlessMs: number[] = [];
  #isRefused = false;

  constructor({ topology, seed }: { readonly topology: Topology; readonly seed: number }) {
    this.#topology = topology;
    this.party = new Party({ ...NEIGHBOURS, topology, seed, notes: () => [] });
  }

  async begin(): Promise<boolean> {
    const { party } = this;
    if ((await party.letIn()) === undefined) return false;
    party.begin(async (player, random) => player === party.players[0] && this.#give(random), [20, 60]);
    return true;
  }

  looked({ groups }: WorldView): void {
    const hub = groups.find(({ group }) => group === shardsOf(this.#topology)[0]?.name);
    if (hub?.leader === undefined && this.#giftsMs.length > 0) this.#leaderlessMs.push(performance.now());
  }

  judge(): Check {
    const judged = homesWentOn(this.#giftsMs, this.#leaderlessMs);
    if (!this.#isRefused) return judged;
    return { ...judged, result: 'unknown', sentences: ["the world refused gifts: drill a file with trade: 'gifts'"] };
  }

  async #give(random: Random): Promise<void> {
    const shards = nearbyShards(this.#topology, undefined);
    const outside = this.party.players.filter(({ number }) => firstHomeOf(number, shards) !== shards[0]);
    const [from, to] = shuffled(outside, random);
    const outcome = to && (await from?.call('trade.give', { to: to.number, gold: 1, items: [] }));
    if (outcome?.kind === 'done') this.#giftsMs.push(performance.now());
    this.#isRefused ||= outcome?.kind === 'rejected' && outcome.reason === 'call-closed';
  }
}

/** Takes the times of all gifts, and those at which the hub was seen without a leader. */
export function homesWentOn(giftsMs: readonly number[], leaderlessMs: readonly number[]): Check {
  const name = 'players of other homes trade while the hub is stopped';
  const [fromMs = 0, toMs = 0] = [leaderlessMs[0], leaderlessMs.at(-1)];
  if (toMs - fromMs <= PAUSE_MS_MAX)
    return {
      name,
      result: 'unknown',
      sentences: ['the hub was stopped too briefly: give the drill more time with --for'],
    };
  const during = giftsMs.filter((atMs) => atMs >= fromMs && atMs <= toMs);
  const pauseMs = [...during, toMs].reduce((most, atMs, at) => Math.max(most, atMs - (during[at - 1] ?? fromMs)), 0);
  const sentence = `${during.length} gifts in ${Math.round((toMs - fromMs) / 1_000)} s, at most ${Math.round(pauseMs)} ms apart`;
  return pauseMs > PAUSE_MS_MAX ? check(name, [sentence]) : { name, result: 'held', sentences: [sentence] };
}
