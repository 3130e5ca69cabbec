// Measures the check of outcomes for a studio's command on one copy: its checksums, their file, and comparing them.
//
// One state machine, by turns with and without the check. Its rounds are turns of 100,000 transfers.
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '../src/adapters/node/clock.ts';
import { openDisk } from '../src/adapters/node/files/disk.ts';
import { ByteReader, ByteWriter } from '../src/base/bytes.ts';
import { feature, t, table as tableOf, takes, world } from '../src/index.ts';
import { CheckedLog } from '../src/runtime/outcomes/checked-log.ts';
import { encodeCommand } from '../src/wire/calls/command.ts';
import { readRun, writeRun } from '../src/wire/peers/outcomes.ts';
import { decodeWith, encodeWith } from '../src/wire/schema.ts';
import type { Command } from '../src/world/core/feature.ts';
import { mustApply, mustEqual, prove } from './proof.ts';
import { realLog } from './real-log.ts';
import { table } from './spread.ts';

const TRANSFERS = 100_000;
const PLAYERS = 1_000;
/** The other copies of a group of five. */
const OTHERS = 4;
/** About so many transfers lie between two writes of the file, at 6,000 a second. */
const BATCH = 150;
const BEGAN_MS = 1_790_000_000_000;

const bank = feature('linearizable', {
  balances: tableOf({ player: t.player.key, paid: t.counter, got: t.counter }),
}).commands({
  transfer: takes({ to: t.player }, ({ balances, player }, { to }) => {
    balances.add(to, { got: 1 });
    return balances.add(player, { paid: 1 }).paid;
  }),
});
const features = world({ bank });

export async function benchOutcomes(rounds: number): Promise<void> {
  const commands = Array.from({ length: TRANSFERS }, (_, at) => transfer(at));
  const [without, checked]: [number[], number[]] = [[], []];
  for (let round = 0; round < rounds; round++) {
    without.push(measure(commands, false));
    checked.push(measure(commands, true));
  }
  const [before, after] = [Math.min(...without), Math.min(...checked)];
  const row = {
    'µs without the check': before.toFixed(2),
    'µs with it': after.toFixed(2),
    added: (after - before).toFixed(2),
  };
  process.stdout.write(table([row], `CPU time of the thread, the best of ${rounds} turns`));
}

function shapeOfTransfer(): Command {
  const command = features[0]?.commands['transfer'];
  prove(command !== undefined, 'the bank has no transfer');
  return command;
}

function transfer(at: number): Uint8Array {
  const [player, number] = [1 + (at % PLAYERS), 1 + Math.floor(at / PLAYERS)];
  const head = { session: player, sessionExpiresAtMs: BEGAN_MS + 86_400_000, number, answeredBelow: number, player };
  return encodeCommand({
    ...head,
    call: 'bank.transfer',
    args: encodeWith(shapeOfTransfer().args, { to: 1 + (player % PLAYERS) }),
  });
}

function measure(commands: readonly Uint8Array[], isChecked: boolean): number {
  const due: (() => void)[] = [];
  const clock = { ...systemClock, wakeAt: (_atMs: number, wake: () => void) => (due.push(wake), () => {}) };
  const check = new CheckedLog({ name: 'economy', clock, disk: openDisk(mkdtempSync(join(tmpdir(), 'outcomes-'))) });
  const plain = realLog('economy', features, isChecked ? check.listener(undefined) : undefined);
  const machine = isChecked ? check.guard(plain) : plain;
  let compared = 0;
  let paid: Uint8Array = new Uint8Array(0);
  const began = process.threadCpuUsage();
  for (const [at, command] of commands.entries()) {
    paid = mustApply(machine, { index: at + 1, timeMs: BEGAN_MS + at, command });
    if (!isChecked || at % BATCH !== 0) continue;
    due.pop()?.();
    for (let other = 0; other < OTHERS; other++) {
      const sent = writeRun(new ByteWriter(), check.outcomesAfter(compared, BATCH)).finish();
      if (check.firstDifference(readRun(new ByteReader(sent))) !== undefined)
        throw new Error('a copy differs from itself');
    }
    compared = check.lastIndex;
  }
  const { user, system } = process.threadCpuUsage(began);
  check.close();
  mustEqual('the sum that the last player paid', decodeWith(shapeOfTransfer().value, paid), TRANSFERS / PLAYERS);
  return (user + system) / commands.length;
}
