// `replay` and `up --dry-run` say what is true of a folder that 0.4.0 has stored.
import assert from 'node:assert/strict';
import test from 'node:test';
import { systemClock as clock } from '../../../src/adapters/node/clock.ts';
import { systemEntropy as entropy } from '../../../src/adapters/node/keys/secrets.ts';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { replayCall } from '../../../src/host/replay/replay-command.ts';
import { type Replay, runReplay } from '../../../src/host/replay/replayed-call.ts';
import { dryRun } from '../../../src/host/up.ts';
import { unpack } from '../../released/archive.ts';
import { folderOf } from '../../support/real-world.ts';

async function printedBy(run: (terminal: Terminal) => Promise<number>): Promise<string> {
  let text = '';
  const print = (more: string): void => void (text += more);
  assert.equal(await run({ print, note: print } as Terminal), 0, text);
  return text;
}

test('the replay of an old entry names its call, player, arguments and result', async (t) => {
  const folder = folderOf(t);
  unpack('e418477-killed', folder);
  const replayed = (index: number, debuggerPort?: number): Promise<string> =>
    printedBy((terminal) => replayCall({ log: 'economy-2', index }, { folder, isJson: false, debuggerPort }, terminal));
  const [forged, bought, timers] = [await replayed(175), await replayed(130), await replayed(140)];
  assert.match(bought, /\nbazaar\.buy for player 2 with \{ seller: 3, item: 8 \}\n {2}was only tried here/);
  assert.match(forged, /\nheroes\.forge for player 11 with \{ kind: "ring", bonus: 8 \}\n {2}done: \d+/);
  assert.match(timers, /An earlier release's engine ran this entry/);
  assert.doesNotMatch(forged + bought + timers, /No rule of the game ran/);
  await assert.rejects(replayed(130, 0), /a debugger can't stop there/);
});

test("an old entry's exception has its call, and hides that call's secrets", () => {
  const call = { serial: 0, at: 'shop.buy', player: 7, args: { password: 'SESAME-1234' }, shape: undefined };
  const replay: Replay = {
    asked: { call: call.at, player: call.player },
    former: { call },
    timeMs: 0,
    prepare: (failed) => () => {
      for (const at of ['shop.orders.dueAt', call.at]) failed({ log: 'economy', at, cause: 'no SESAME-1234' });
      return { reply: new Uint8Array(), features: [], moves: [], tables: () => [new Map(), new Map()] };
    },
  };
  const { rules } = runReplay(replay).report;
  assert.deepEqual(
    rules.map(({ rule, player, stack }) => [rule, player, stack]),
    [
      ['shop.orders.dueAt', undefined, 'no <hidden>'],
      ['shop.buy', 7, 'no <hidden>'],
    ],
  );
});

test('a dry run ends with the upgrade that is due', async (t) => {
  const folder = folderOf(t);
  unpack('e418477-stock', folder);
  const unset = { topologyFile: undefined, worldFile: undefined, basePort: undefined, trialMs: undefined };
  const text = await printedBy((terminal) => dryRun({ ...unset, folder, isJson: false }, { terminal, clock, entropy }));
  assert.match(text, /can't go back[^]*The next start upgrades this world to this release\.\n$/);
});
