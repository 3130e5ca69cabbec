// Going through time: what a page was told, kept, saved, opened and looked at again.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Story } from '../../src/dashboard/story.ts';
import { underWay } from '../../src/host/page/page-facts.ts';
import { viewOf } from '../../src/host/status/view.ts';
import type { Dot, Happening, Look, WorldFacts } from '../../src/wire/page/watch.ts';
import { factsOf, sampleOf, topology } from '../support/world-views.ts';

const facts: WorldFacts = {
  kind: 'world',
  build: 'b',
  world: 'w',
  regions: [],
  nodes: [],
  features: [],
  calls: [],
  engines: {},
};
const dot = (player: number, east: number): Dot => ({ player, north: 30_000, east, region: 0, walks: true });

function look(second: number, happenings: readonly Happening[] = []): Look {
  const around = { upMs: second * 1_000, leaderChanges: 0, linkFaults: [], crowd: undefined, nodes: factsOf() };
  const view = viewOf(topology, sampleOf({ economy: { leader: 1, term: second } }), undefined, around);
  const body = {
    atMs: second * 1_000,
    view,
    standings: [],
    invariants: [],
    audits: [],
    underWay: underWay(new Map(), []),
    crowdAtMs: [],
  };
  return { kind: 'look', number: second, happenings, body };
}

/** A world in which somebody comes each second, and something happens every tenth. */
function notify(story: Story, seconds: number): void {
  story.notify(facts, 0);
  story.crowd({ isWhole: true, dots: [] }, 0);
  for (let second = 1; second <= seconds; second++) {
    const atMs = second * 1_000;
    const news = second % 10 === 0 ? [{ number: second, atMs, kind: 'other' as const, text: `second ${second}` }] : [];
    story.notify(look(second, news), atMs);
    story.crowd({ isWhole: false, dots: [dot(second, second * 300)] }, atMs);
    story.notify({ kind: 'deeds', trades: [[1, second]], said: [], others: 0 }, atMs);
  }
}

test('each moment is shown as it was, also out of a file', () => {
  const kept = new Story('a drill');
  notify(kept, 40);
  for (const story of [kept, Story.read(kept.text)]) {
    const then = story.at(25_500);
    assert.equal(then.look?.view.upMs, 25_000);
    assert.equal(then.crowd.count, 25);
    assert.deepEqual(
      then.happenings.map(({ text }) => text),
      ['second 10', 'second 20'],
    );
    assert.equal(then.lagsOf('economy', 'global-1').length, 25);
    assert.deepEqual(
      story.deeds(24_000, 26_000).map(({ trades }) => trades[0]?.[1]),
      [25, 26],
    );
    assert.deepEqual([story.title, story.toMs], ['a drill', 40_000]);
  }
});

test('a growing story forgets its beginning, and can be entered wherever it begins by then', () => {
  const story = new Story('the last minute', { ms: 60_000, length: Infinity });
  story.notify(facts, 0);
  const everybody: Dot[] = [];
  for (let second = 0; second < 300; second++) {
    everybody.push(dot(second + 1, second));
    story.crowd({ isWhole: false, dots: [dot(second + 1, second)] }, second * 1_000);
    story.mark(() => ({ isWhole: true, dots: everybody }), second * 1_000);
  }
  assert.ok(story.fromMs > 150_000, String(story.fromMs));
  assert.ok(Math.abs(story.at(story.fromMs).crowd.count - story.fromMs / 1_000) <= 1);
  assert.equal(story.at(story.toMs).facts?.world, 'w');
  assert.equal(Story.read(story.text).at(story.toMs).crowd.count, 300);
});

test('what is no story is refused with the line', () => {
  const head = '{"story":1,"title":"x"}';
  const wrong: readonly (readonly [text: string, why: RegExp])[] = [
    ['', /JSON/],
    ['{"type":"init"}', /no story/],
    ['{"story":2,"title":"x"}', /format 2/],
    [head, /empty/],
    [`${head}\n{"atMs":1}`, /^line 2: /],
    [`${head}\n{"atMs":1,"frame":{"kind":"deeds","trades":[],"said":[],"others":0}}\nx`, /^line 3: /],
  ];
  for (const [text, why] of wrong)
    assert.throws(() => Story.read(text), { name: 'InvalidInputError', message: why }, text);
});
