// A studio publishes a compound index while a player's scores change, and some calls are rolled back.
//
// The leader may die at any step, and every message may be lost or repeated. After each call, and in the end, the
// index must give the order and the ranks that sorting all rows gives.
import { feature, reject, t, table } from '../../../src/authoring/index.ts';
import { takes } from '../../../src/authoring/builder/takes.ts';
import { world } from '../../../src/authoring/world.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { playersCommand, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

interface Score {
  readonly hero: number;
  readonly season: number;
  readonly points: number;
}

const PLAYER = 1;
const HERE = { number: 1, name: 'arena', otherRegions: [], homeOf: () => undefined };
/** A call with these points is rejected after it has written its row. */
const TOO_MANY = 99;
const SCORES: readonly Score[] = [
  { hero: 1, season: 2, points: 5 },
  { hero: 2, season: 1, points: 7 },
  { hero: 3, season: 2, points: 5 },
  { hero: 4, season: 2, points: 9 },
  { hero: 1, season: 2, points: TOO_MANY },
  { hero: 4, season: 2, points: 2 },
];
/** The studio publishes the index after this many calls. */
const CALLS_WITHOUT_INDEX = 2;

const columns = { hero: t.int, season: t.int, points: t.int };
const scores = table({ ...columns, hero: t.int.key });
const first = feature('linearizable', { scores }).commands({
  score: takes(columns, (call, score) => void call.scores.put(score)),
});
const ranked = feature('linearizable', { scores: scores.index({ board: ['season', 'points'] }) })
  .commands({
    score: takes(columns, (call, score) => {
      call.scores.put(score);
      return score.points === TOO_MANY ? reject('too-many') : null;
    }),
  })
  .queries({
    all: (call) => call.scores.all(),
    board: (call) =>
      call.scores
        .range('board', { descending: true })
        .map((row) => [row.hero, call.scores.rank('board', row, { descending: true })]),
  });

export const rankScenario: Scenario = {
  name: 'a leaderboard that gets its index',
  invariant: 'RANK',
  parties: [HERE.name],
  shipped: [],
  play: (faults) => new Arena(faults).play(),
};

class Arena {
  readonly #harness: Harness;
  readonly #group: SteppedGroup;
  readonly #ranked: readonly Feature[] = world({ arena: ranked });
  #answered = 0;
  #firstWrong: string | undefined;

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults, () => this.#group.changeCode());
    this.#group = new SteppedGroup(this.#harness, { here: HERE, features: world({ arena: first }) });
    this.#harness.join('player', (life) => this.#score(life), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#answered === SCORES.length,
      state: () => `${this.#answered} scores are answered`,
      wrong: () => this.#firstWrong ?? this.#wrong(),
    });
  }

  #score(life: VirtualProcess): void {
    const score = SCORES[this.#answered];
    if (score === undefined) return;
    const { name, shape } = callOf<Score, null>(this.#ranked[0] as Feature, 'score');
    const command = playersCommand(PLAYER, this.#answered + 1, name, encodeWith(shape.args, score));
    this.#group.askUntil(life, command, () => {
      this.#answered += 1;
      if (this.#answered === CALLS_WITHOUT_INDEX) this.#group.publish(this.#ranked);
      if (this.#answered >= CALLS_WITHOUT_INDEX) this.#firstWrong ??= this.#wrong();
      this.#score(life);
      return true;
    });
  }

  #wrong(): string | undefined {
    const rows = this.#see<readonly Score[]>('all') ?? [];
    const sorted = rows.toSorted((a, b) => b.season - a.season || b.points - a.points || b.hero - a.hero);
    const rankOf = ({ season, points }: Score): number =>
      1 + rows.filter((other) => other.season === season && other.points > points).length;
    const expected = JSON.stringify(sorted.map((row) => [row.hero, rankOf(row)]));
    const found = JSON.stringify(this.#see('board'));
    return found === expected ? undefined : `the index gives heroes and ranks ${found}, and sorting gives ${expected}`;
  }

  #see<Value>(query: string): Value | undefined {
    const { name, shape } = callOf<null, Value>(this.#ranked[0] as Feature, query);
    return this.#group.see(PLAYER, name, shape, null);
  }
}
