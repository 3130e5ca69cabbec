// What a received frame costs the shipped client, by turns with other checkouts.
//
// It records bots in a simulated world, and plays their frames into each client. A game must hear the recorded events.
// The figures include the bots' calls and their listeners, but no socket, no walking and no drawing.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { serialize } from 'node:v8';
import { StartError } from '../src/adapters/node/start-error.ts';
import { isCheckout } from './checkout.ts';
import { record } from './client-frames/record.ts';
import type { FrameCosts } from './client-frames/replay.ts';
import { spread, table } from './spread.ts';

/** Both hold seven live queries and listen for things. A page also listens for motion, and has read `figures`. */
const GAMES = ['bot', 'page'];
const REPLAY = ['--conditions=bm-source', '--expose-gc', join(import.meta.dirname, 'client-frames/replay.ts')];

export async function benchClientFrames(rounds: number, folders: readonly string[]): Promise<void> {
  const wrong = folders.find((folder) => !isCheckout(folder));
  if (wrong !== undefined) throw new StartError(`"${wrong}" isn't the folder of a checkout.`);
  // `main.ts` removes all temporary folders.
  const file = join(mkdtempSync(join(tmpdir(), 'bm-frames-')), 'recording');
  writeFileSync(file, serialize(await record()));
  const checkouts = [join(import.meta.dirname, '..'), ...folders.map((folder) => resolve(folder))];
  const cases = GAMES.flatMap((game) =>
    checkouts.map((checkout) => ({ game, checkout, runs: new Array<FrameCosts>() })),
  );
  for (let round = 0; round < rounds; round++) {
    for (const { game, checkout, runs } of cases)
      runs.push(JSON.parse(String(execFileSync(process.execPath, [...REPLAY, checkout, file, game]))) as FrameCosts);
  }
  const rows = cases.map(({ game, checkout, runs }) => ({
    game,
    checkout: basename(checkout),
    'processor µs': spread(runs.map(({ microseconds }) => microseconds)),
    'function calls': spread(runs.map(({ calls }) => calls)),
    'allocated bytes': spread(runs.map(({ allocatedBytes }) => allocatedBytes)),
  }));
  process.stdout.write(table(rows, 'for one frame, min / median / max'));
}
