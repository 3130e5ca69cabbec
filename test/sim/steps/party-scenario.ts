// A pair and two lone players queue for three places, while one of the pair accepts another invitation.
//
// Any leader may die at any step, and any message may be lost, late or doubled. Three invariants must hold.
// 1. A player has one party and one ticket at most.
// 2. A ticket is matched once.
// 3. A ticket is never split.
import { feature, t, table } from '../../../src/authoring/index.ts';
import type { FeatureState } from '../../../src/authoring/core/feature-state.ts';
import { world } from '../../../src/authoring/world.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { homeIn, surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { parties } from '../../../src/stock/parties.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { commandsOf, dispatchFor, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const [LEADER, PARTNER, FIRST, SECOND, RIVAL] = [1, 2, 3, 4, 5];
const PLACES = 3;

const party = parties({ max: PLACES, queues: { vault: { size: PLACES } } });
const field = feature('regional', { runs: table({ id: t.id, players: t.list(t.player, 40) }) }).on(
  party,
  'matched',
  ({ runs }, { players }) => void runs.insert({ players }),
);

const OWN = world({ field }, { stock: [party] });
const TOPOLOGY = withAllFeatures(seedTopology({ world: 'steps' }), OWN);
const ECONOMY = homeIn(TOPOLOGY, party.name) ?? 0;
/** Players without a position get their events there. */
const REGION = TOPOLOGY.regions.find(({ name }) => name === 'eu')?.number ?? 0;
const commandOf = commandsOf(OWN);
const RACING: readonly Uint8Array[] = [
  commandOf(LEADER, 2, 'parties.queue', { name: 'vault' }),
  commandOf(PARTNER, 2, 'parties.accept', { from: RIVAL }),
  commandOf(FIRST, 1, 'parties.queue', { name: 'vault' }),
  commandOf(SECOND, 1, 'parties.queue', { name: 'vault' }),
];

export const partyScenario: Scenario = {
  name: 'three tickets for one match',
  invariant: 'PARTY',
  parties: [ECONOMY, REGION].map((log) => surroundingsOf(TOPOLOGY, log).name),
  shipped: [],
  play: (faults) => new Lobby(faults).play(),
};

class Lobby {
  readonly #harness: Harness;
  readonly #groups = new Map<number, SteppedGroup>();
  readonly #answered = new Set<Uint8Array>();

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults, () => this.#groups.forEach((group) => group.changeCode()));
    for (const number of [ECONOMY, REGION]) {
      const features = OWN.filter(({ promise }) => (promise === 'regional') === (number === REGION));
      const leads = (life: VirtualProcess): (() => void) => dispatchFor(life, { groups: this.#groups, number });
      const here = surroundingsOf(TOPOLOGY, number);
      this.#groups.set(number, new SteppedGroup(this.#harness, { here, features, leads }));
    }
    const economy = this.#groups.get(ECONOMY) as SteppedGroup;
    for (const from of [LEADER, RIVAL]) economy.found(commandOf(from, 1, 'parties.invite', { player: PARTNER }));
    economy.found(commandOf(PARTNER, 1, 'parties.accept', { from: LEADER }));
    const race = (life: VirtualProcess): void => {
      for (const command of RACING) economy.askUntil(life, command, () => this.#answered.add(command).has(command));
    };
    this.#harness.join('players', race, true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#answered.size === RACING.length && this.#matches.length > 0,
      state: () => `${this.#answered.size} calls have an answer, and the region has ${this.#matches.length} matches`,
      wrong: () => this.#wrongParty() ?? this.#wrongMatch(),
    });
  }

  get #matches(): readonly (readonly number[])[] {
    return this.#rows<{ players: readonly number[] }>(REGION, 'field', 'runs').map(({ players }) => players);
  }

  #wrongParty(): string | undefined {
    const rows = this.#rows<{ player: number; party: readonly number[] }>(ECONOMY, party.name, 'members');
    const lists = [...new Set(rows.map((row) => row.party.join()))];
    const twice = rows.find(({ player }) => lists.filter((list) => list.split(',').includes(`${player}`)).length > 1);
    return twice && `player ${twice.player} is in several of these parties: ${lists.join(' and ')}`;
  }

  #wrongMatch(): string | undefined {
    const [players = [], ...further] = this.#matches;
    if (further.length > 0) return `the region got several matches: ${this.#matches.join(' and ')}`;
    if (players.length !== PLACES || !players.includes(LEADER) || !players.includes(PARTNER)) {
      return `the match ${players.join()} isn't the pair and one lone player`;
    }
    const waiting = this.#rows<{ leader: number }>(ECONOMY, party.name, 'tickets').map(({ leader }) => leader);
    const unmatched = [FIRST, SECOND].filter((player) => !players.includes(player));
    if (waiting.join() === unmatched.join()) return undefined;
    return `after the match ${players.join()}, these players have tickets: ${waiting.join()}`;
  }

  #rows<Row>(log: number, of: string, name: string): readonly Row[] {
    const state = this.#groups.get(log)?.parts.find((part) => part.feature.name === of)?.state as FeatureState;
    return [...(state.reading[name] as Iterable<Row>)];
  }
}
