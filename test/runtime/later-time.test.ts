// The time of handlers and timers counts for the players who caused them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { noted } from '../../src/base/rule-call.ts';
import { LaterTime } from '../../src/runtime/later-time.ts';
import { PAID_RUNS_MAX } from '../../src/runtime/recent-causes.ts';
import { TimeShares } from '../../src/runtime/time-shares.ts';
import { AuthoredGroup } from '../support/authored-group.ts';
import { commandOf } from '../support/sent-commands.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

const [REGION, ECONOMY, GUILDS] = [1, 2, 3];
const [ANN, BOB] = [1, 2];

/** Makes three nodes, each of which leads the log with its number. */
function leaders() {
  const clock = new VirtualClock();
  const nodes: TimeShares[] = [];
  let messages = 0;
  for (const log of [REGION, ECONOMY, GUILDS]) {
    const tell = (bills: Parameters<LaterTime['heard']>[0]): void => {
      messages += 1;
      nodes.forEach((other, at) => void (at !== log && other.later.heard(bills)));
    };
    nodes[log] = new TimeShares({ clock, findAccount() {}, tell });
  }
  const inEntry = (log: number, run: (later: LaterTime) => void): void => {
    const { later } = nodes[log] as TimeShares;
    later.enter(log);
    run(later);
    later.leave();
  };
  const handle = ([from, log]: readonly [number, number], event: number, ms: number, next?: number): void =>
    inEntry(log, (later) => {
      later.begin(from, event, 0);
      clock.spend(ms);
      if (next !== undefined) later.caused(next);
      later.end();
    });
  /** Returns whether the region has admitted the player's command, which sends this event. */
  const sends = (player: number, event: number): boolean => {
    let isRun = false;
    const run = (): void => {
      isRun = true;
      noted.player = player;
      inEntry(REGION, (later) => later.caused(event));
    };
    nodes[REGION]?.offer('command', commandOf(player), run, () => {});
    return isRun;
  };
  /** Ann sends all the time, and Bob once a second. Returns how many of each one's commands passed in the last 30 s. */
  const play = (taken: (event: number) => void, events: readonly [number, number]): number[] => {
    const passed = [0, 0];
    for (let tick = 0; tick < 4_000; tick++) {
      clock.advance(10);
      for (const [at, player] of (tick % 100 === 0 ? [ANN, BOB] : [ANN]).entries()) {
        const event = events[at] ?? 0;
        if (!sends(player, event)) continue;
        taken(event);
        if (tick >= 1_000) passed[at] = (passed[at] ?? 0) + 1;
      }
    }
    return passed;
  };
  return { handle, play, messages: () => messages };
}

test("a flood of events for another node's slow handler is refused, and a player who sends the same event isn't", () => {
  const { handle, play } = leaders();
  const [ann = 0, bob] = play((event) => handle([REGION, ECONOMY], event, 10), [7, 7]);
  assert.ok(ann < 100, `${ann} of 3,000 have passed`);
  assert.equal(bob, 30);
});

test('a player pays for the slow handler of a second hop', () => {
  const { handle, play } = leaders();
  const twice = (event: number): void => {
    handle([REGION, ECONOMY], event, 0, event + 10);
    handle([ECONOMY, GUILDS], event + 10, 10);
  };
  const [ann = 0, bob] = play(twice, [7, 8]);
  assert.ok(ann < 100, `${ann} of 3,000 have passed`);
  assert.equal(bob, 30);
});

test('quick handlers refuse nobody, and cost no message', () => {
  const { handle, play, messages } = leaders();
  const passed = play((event) => handle([REGION, ECONOMY], event, event === 8 ? 3 : 0), [7, 8]);
  assert.deepEqual([passed, messages()], [[3_000, 30], 0]);
});

test("a timer's setter pays for its first runs, and the player whom its row names for later ones", () => {
  const clock = new VirtualClock();
  const paid = new Map<number, number>();
  const charge = (player: number, ms: number): void => void paid.set(player, (paid.get(player) ?? 0) + ms);
  const later = new LaterTime({ clock, charge, tell: undefined });
  const spells = feature('linearizable', {
    curses: table({ id: t.id, on: t.player, dueAt: t.time }),
    storms: table({ id: t.id, dueAt: t.time }),
  })
    .commands({
      curse: ({ curses, now }) => void curses.insert({ on: BOB, dueAt: now + 1_000 }),
      brew: ({ storms, now }) => void storms.insert({ dueAt: now + 1_000 }),
      rest: () => {},
    })
    .at('curses.dueAt', ({ curses, now }, { id }) => {
      clock.spend(10);
      curses.update(id, { dueAt: now + 1_000 });
    })
    .at('storms.dueAt', ({ storms, now }, { id }) => {
      clock.spend(20);
      storms.update(id, { dueAt: now + 1_000 });
    });
  const group = new AuthoredGroup(world({ spells }, { divisible: false }));
  const [ann, cid, dan] = [group.player(ANN), group.player(3), group.player(4)];
  later.enter(ECONOMY);
  ann('spells.curse');
  cid('spells.brew');
  for (let second = 0; second < PAID_RUNS_MAX + 4; second++) {
    group.timeMs += 1_000;
    dan('spells.rest');
    clock.advance(1_000);
  }
  assert.equal(later.leave(), (PAID_RUNS_MAX + 4) * 30);
  assert.deepEqual(Object.fromEntries(paid), { [ANN]: PAID_RUNS_MAX * 10, [BOB]: 40, 3: PAID_RUNS_MAX * 20 });
});
