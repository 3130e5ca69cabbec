// Every part meets every operation. `PART_SEEDS=17` repeats a seed, and `PART_SEEDS=1-100` plays a range.
import assert from 'node:assert/strict';
import test from 'node:test';
import { untilNight } from '../../support/nightly.ts';
import { ACTIONS } from './actions.ts';
import { assertMistakesNoticed, assertTornReplayNoticed, LATER_MISTAKES, LIVE_MISTAKES, MISTAKES } from './mistakes.ts';
import { ALL_PAIRS, LIVE_SEED, pairsOf, planOf } from './seed-plan.ts';
import { SeedPlay } from './seed-play.ts';

/** The first world lacks the later parts, and restores its region. The second has them, and the third a live game's. */
const PLANTED = new Map([
  [10, MISTAKES],
  [11, LATER_MISTAKES],
  [LIVE_SEED, LIVE_MISTAKES],
]);
/** Such a run plans each pair several times. A fault may keep a part's calls from succeeding in some of them. */
const LONG_RUN = 24;

const range = process.env['PART_SEEDS'] ?? '10-11';
const [first = 1, last = first] = range.split('-').map(Number);
assert.ok(first <= last, `PART_SEEDS=${range} names no seed`);

const seen = new Set<string>();

const seeds = Array.from({ length: last - first + 1 }, (_, at) => first + at);
if (process.env['PART_SEEDS'] === undefined && !untilNight) seeds.push(LIVE_SEED);

for (const seed of seeds) {
  test(`goods, rows and the twin stay right through operations and faults: seed ${seed}`, async (t) => {
    const play = new SeedPlay(seed);
    await play.play();
    const { calls, finished, faults } = play;
    const done = calls.filter(({ outcome }) => outcome.kind === 'done');
    for (const each of [...play.meetings(), ...done.map(({ action }) => action.call)]) seen.add(each);
    const operations = finished.map(({ operation }) => operation).join(', ');
    const story = `seed ${seed}: ${done.length} of ${calls.length} calls done, ${faults} faults, ${operations}`;
    const missed = new Set(pairsOf(planOf(seed))).difference(new Set(play.meetings()));
    t.diagnostic(`${story}; missed pairs: ${[...missed].join(', ') || 'none'}`);
    assert.ok(3 * done.length > calls.length && faults > 0, story);
    const mistakes = PLANTED.get(seed);
    if (mistakes === undefined) return;
    await t.test('each check notices a planted mistake', () => {
      assertMistakesNoticed(play, mistakes);
      if (mistakes === MISTAKES) assertTornReplayNoticed(play);
    });
  });
}

test(
  'in a long run, every call succeeds and every part meets every operation',
  { skip: last - first + 1 < LONG_RUN },
  () => {
    assert.deepEqual(
      [...ALL_PAIRS, ...ACTIONS.map(({ call }) => call)].filter((each) => !seen.has(each)),
      [],
    );
  },
);
