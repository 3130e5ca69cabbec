import assert from 'node:assert/strict';
import test from 'node:test';
import { BURST_MS, PUSH_MS, REFUSED_MS_MAX, SHARE_MIN, TimeShares } from '../../src/runtime/time-shares.ts';
import { serviceQuery } from '../../src/wire/calls/command.ts';
import { RUN, run } from '../../src/wire/clients/live-news.ts';
import { commandOf, queryOf } from '../support/sent-commands.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

const KINDS = {
  commands: (player: number) => ['command', commandOf(player)] as const,
  queries: (player: number) => ['query', queryOf(player)] as const,
  'live queries': (player: number) =>
    [
      'query',
      serviceQuery({ name: `work.${RUN}`, shape: run }, { player, call: 'all', args: new Uint8Array(0) }),
    ] as const,
};

interface Habit {
  readonly kind?: keyof typeof KINDS;
  readonly costMs: number;
  readonly pauseMs: number;
  readonly atOnce?: number;
}

/** Makes a node whose calls take virtual time. Players from 1,000 on are characters of account 1,000. */
function nodeWithPlayers() {
  const clock = new VirtualClock();
  const shares = new TimeShares({ clock, findAccount: (player, found) => found(Math.min(player, 1_000)) });
  const play = (player: number, { kind = 'commands', costMs, pauseMs, atOnce = 1 }: Habit) => {
    const played = { usedMs: 0, refused: 0, waitedMsMax: 0, isOn: true };
    const [mode, body] = KINDS[kind](player);
    const again = (afterMs: number): void => void (played.isOn && clock.wakeAt(clock.monotonicMs() + afterMs, call));
    function call(): void {
      const beganMs = clock.monotonicMs();
      const work = (): void => {
        played.waitedMsMax = Math.max(played.waitedMsMax, clock.monotonicMs() - beganMs);
        clock.spend(costMs);
        shares.charge(mode, body, costMs);
        played.usedMs += costMs;
        again(pauseMs);
      };
      shares.offer(mode, body, work, (retryAfterMs) => {
        played.refused += 1;
        again(retryAfterMs);
      });
    }
    for (let each = 0; each < atOnce; each++) again(1 + (player % 100));
    return played;
  };
  const crowd = () => Array.from({ length: 20 }, (_, at) => play(10 + at, { costMs: 0, pauseMs: 2_000 }));
  /** Returns the part of 20 s that these players use, once their first burst is over. */
  const lastingUse = (...players: readonly { readonly usedMs: number }[]): number => {
    const used = (): number => players.reduce((sum, { usedMs }) => sum + usedMs, 0);
    clock.advance(10_000);
    const before = used();
    clock.advance(20_000);
    return (used() - before) / 20_000;
  };
  return { clock, shares, play, crowd, lastingUse };
}

const FLOOD = { costMs: 12, pauseMs: 1, atOnce: 20 };

for (const kind of ['commands', 'queries', 'live queries'] as const) {
  test(`a flood of slow ${kind} gets under 1 % of a node's time, and costs nobody else a call`, () => {
    const { play, crowd, lastingUse } = nodeWithPlayers();
    const [others, greedy] = [crowd(), play(1, { ...FLOOD, kind })];
    const use = lastingUse(greedy);
    assert.ok(use > 0 && use < 0.01, `it has used ${use}`);
    assert.ok(others.every(({ refused, waitedMsMax }) => refused === 0 && waitedMsMax === 0));
  });
}

for (const costMs of [6, 12, 40]) {
  test(`over five minutes, floods of commands and live queries of ${costMs} ms hold a node for under 0.6 % of the time`, () => {
    const { clock, play, crowd } = nodeWithPlayers();
    crowd();
    clock.advance(1_000);
    const floods = (['commands', 'live queries'] as const).map((kind) => play(1, { ...FLOOD, costMs, kind }));
    clock.advance(300_000);
    const usedMs = floods.reduce((sum, flood) => sum + flood.usedMs, 0);
    assert.ok(usedMs < 0.006 * 300_000, `they have used ${usedMs} ms`);
  });
}

test('a player who opens ten slow queries at once, twice a minute, is never refused', () => {
  const { clock, play, crowd } = nodeWithPlayers();
  crowd();
  const player = play(1, { kind: 'queries', costMs: 6, pauseMs: 30_000, atOnce: 10 });
  clock.advance(300_000);
  assert.deepEqual([player.refused, player.usedMs], [0, 600]);
});

test("pushes to a crowd count as their sender's time, and ten a second are far within the share", () => {
  const { clock, shares, crowd } = nodeWithPlayers();
  crowd();
  const sent = new Map([1, 2].map((player) => [player, 0]));
  const shout = (player: number): void => {
    const run = (): void => {
      sent.set(player, (sent.get(player) ?? 0) + 1);
      shares.charge('command', commandOf(player), 0, [{ player: 0, region: 1 }]);
    };
    shares.offer('command', commandOf(player), run, () => {});
  };
  for (let tenth = 0; tenth < 200; tenth++) {
    clock.advance(100);
    for (let call = 0; call < 100; call++) shout(1);
    shout(2);
  }
  assert.ok((sent.get(1) ?? 0) < (BURST_MS + 20_000 * SHARE_MIN) / PUSH_MS.crowd + 100);
  assert.equal(sent.get(2), 200);
});

test('the characters of an account have one share', () => {
  const { play, crowd, lastingUse } = nodeWithPlayers();
  crowd();
  // Each of them alone stays within a share.
  const characters = Array.from({ length: 16 }, (_, at) => play(1_000 + at, { costMs: 12, pauseMs: 300 }));
  assert.ok(lastingUse(...characters) < 0.02);
});

test('a player who searches ten times a second beside a flood is never refused', () => {
  const { play, lastingUse } = nodeWithPlayers();
  const [greedy, bob] = [play(1, FLOOD), play(2, { kind: 'queries', costMs: 12, pauseMs: 100 })];
  assert.ok(lastingUse(greedy) < 0.05);
  assert.deepEqual([bob.refused, bob.waitedMsMax], [0, 0]);
});

test('a player who is alone gets the whole node', () => {
  const { play, lastingUse } = nodeWithPlayers();
  const alone = play(1, FLOOD);
  assert.ok(lastingUse(alone) > 0.9);
  assert.equal(alone.refused, 0);
});

test('equally busy players fill a node, though each exceeds a share', () => {
  const { play, lastingUse } = nodeWithPlayers();
  play(9, { costMs: 0, pauseMs: 1_000 });
  const busy = [1, 2, 3, 4].map((player) => play(player, { costMs: 12, pauseMs: 1 }));
  assert.ok(lastingUse(...busy) > 0.9);
  assert.ok(busy.every(({ refused }) => refused === 0));
});

test('a slow live query costs its player no command', () => {
  const { play, crowd, lastingUse } = nodeWithPlayers();
  crowd();
  const [watches, commands] = [play(1, { ...FLOOD, kind: 'live queries' }), play(1, { costMs: 1, pauseMs: 500 })];
  lastingUse();
  assert.ok(watches.refused > 0);
  assert.equal(commands.refused, 0);
});

test('a process that stands still in a call costs its player nothing', () => {
  const { clock, shares, play, crowd } = nodeWithPlayers();
  crowd();
  const player = play(1, { costMs: 1, pauseMs: 100 });
  clock.advance(1_000);
  shares.charge('command', commandOf(1), 60 * BURST_MS);
  clock.advance(1_000);
  assert.deepEqual([player.refused, player.waitedMsMax], [0, 0]);
});

test('a player who has stopped flooding is served again', () => {
  const { clock, play, crowd, lastingUse } = nodeWithPlayers();
  crowd();
  const greedy = play(1, FLOOD);
  lastingUse();
  greedy.isOn = false;
  clock.advance(REFUSED_MS_MAX + 1_000);
  const later = play(1, { costMs: 1, pauseMs: 100 });
  assert.ok(lastingUse(later) > 0.009);
  assert.equal(later.refused, 0);
});

test("an account's costly commands begin in their order, with gaps for others", () => {
  const { clock, shares, crowd } = nodeWithPlayers();
  crowd();
  clock.advance(1_000);
  for (const ms of [12, 12]) shares.charge('command', commandOf(1), ms);
  const begun: number[][] = [];
  for (const number of [1, 2, 3])
    shares.offer(
      'command',
      commandOf(1, number),
      () => begun.push([number, clock.monotonicMs()]),
      () => assert.fail(),
    );
  clock.advance(100);
  assert.deepEqual(begun, [
    [1, 1_000],
    [2, 1_014],
    [3, 1_038],
  ]);
});

test("a first burst begins bit by bit if its call has been slow for anybody, and at once if it hasn't", () => {
  const { clock, shares, crowd } = nodeWithPlayers();
  crowd();
  clock.advance(1_000);
  const begunAtOnce = (player: number): number => {
    let begun = 0;
    for (let number = 1; number <= 20; number++)
      shares.offer(
        'command',
        commandOf(player, number),
        () => (begun += 1),
        () => assert.fail(),
      );
    return begun;
  };
  assert.equal(begunAtOnce(1), 20);
  shares.charge('command', commandOf(1), 12);
  assert.equal(begunAtOnce(2), 3);
  shares.charge('command', commandOf(2), 0);
  assert.equal(begunAtOnce(3), 20);

  shares.charge('command', commandOf(3), 12);
  assert.equal(begunAtOnce(4), 20, 'one pause in a fast call holds nobody back');
  shares.charge('command', commandOf(3), 12);
  assert.equal(begunAtOnce(5), 3, 'a call that has become slow does');
});
