// A player trains in the economy, whose event two features of a region take. Or they enter that region, blink and leave.
//
// Each leader may die at any step, and every message may be lost or repeated. In the end each taker has run once, a
// rejected call has changed no feature, and `joined` and `left` have alternated.
import { Arrivals } from '../../../src/services/space/arrivals.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { realm } from '../worlds/realm.ts';
import { dispatchFor, playersCommand, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const PLAYER = 1;
const ECONOMY = { number: 1, name: 'economy', otherRegions: [101], homeOf: () => 1 };
const REGION = { number: 101, name: 'eu', otherRegions: [], homeOf: () => 1 };
/** The primary notices an absence of this length, and the log doesn't count it. */
const BLINK_MS = 450;

const parties = [ECONOMY.name, REGION.name];

export const realmScenarios: readonly Scenario[] = [
  {
    name: 'an event that two features of a region take',
    invariant: 'EVENT',
    parties,
    shipped: [],
    play: (faults) => new Realm(faults).train(),
  },
  {
    name: 'a player who enters a region, blinks and leaves',
    invariant: 'VISIT',
    parties,
    shipped: [],
    play: (faults) => new Realm(faults).visit(),
  },
];

class Realm {
  readonly #harness: Harness;
  readonly #groups = new Map<number, SteppedGroup>();
  readonly #standing = new Set<number>();
  #isDone = false;

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults, () => this.#groups.forEach((group) => group.changeCode()));
    for (const here of [ECONOMY, REGION]) {
      const features = realm.filter(({ promise }) => (promise === 'regional') === (here === REGION));
      const leads = (life: VirtualProcess): (() => void) => this.#lead(life, here.number);
      this.#groups.set(here.number, new SteppedGroup(this.#harness, { here, features, leads }));
    }
  }

  train(): Played {
    const begin = (life: VirtualProcess): void =>
      this.#ask(life, 1, 'fail', () => this.#ask(life, 2, 'train', () => void (this.#isDone = true)));
    this.#harness.join('player', begin, true);
    const counts = (): readonly unknown[] => [this.#see('field', 'count'), this.#see('quests', 'count')];
    const state = (): string => `the hero has ${this.#see('heroes', 'xp')} xp, and the takers ran ${counts()} times`;
    return this.#harness.play({
      isOver: () => this.#isDone && counts().some((count) => count !== 0),
      state,
      wrong: () => ([this.#see('heroes', 'xp'), ...counts()].every((count) => count === 1) ? undefined : state()),
    });
  }

  visit(): Played {
    this.#standing.add(PLAYER);
    const heard = (): readonly string[] => this.#see('gate', 'heard') as readonly string[];
    const presence = [false, true, false];
    const move = (life: VirtualProcess): void => {
      const isHere = heard().length === 0 || presence.shift();
      if (isHere === true) this.#standing.add(PLAYER);
      else this.#standing.delete(PLAYER);
      this.#isDone = presence.length === 0;
      if (!this.#isDone) life.clock.wakeAt(life.clock.monotonicMs() + BLINK_MS, () => move(life));
    };
    this.#harness.join('player', move, true);
    const state = (): string => `the feature heard: ${heard().join(', ')}`;
    return this.#harness.play({
      isOver: () => this.#isDone && heard().at(-1) === 'left',
      state,
      wrong: () => (heard().join() === 'joined,left' ? undefined : state()),
    });
  }

  #lead(life: VirtualProcess, number: number): () => void {
    const group = this.#groups.get(number) as SteppedGroup;
    const players = this.#standing;
    new Arrivals({
      clock: life.clock,
      propose: (command, answer) => group.propose(command, answer),
      parts: () => group.parts,
      standing: () => ({ players, has: (player) => players.has(player), isComplete: true }),
    }).start();
    return dispatchFor(life, { groups: this.#groups, number });
  }

  #ask(life: VirtualProcess, number: number, call: string, then: () => void): void {
    const { name, shape } = callOf<null, unknown>(featureNamed('trainer'), call);
    const command = playersCommand(PLAYER, number, name, encodeWith(shape.args, null));
    this.#groups.get(ECONOMY.number)?.askUntil(life, command, () => {
      then();
      return true;
    });
  }

  #see(of: string, call: string): unknown {
    const feature = featureNamed(of);
    const { name, shape } = callOf<null, unknown>(feature, call);
    const { number } = feature.promise === 'regional' ? REGION : ECONOMY;
    return this.#groups.get(number)?.see(PLAYER, name, shape, null);
  }
}

function featureNamed(name: string): Feature {
  return realm.find((feature) => feature.name === name) as Feature;
}
