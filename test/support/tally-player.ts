// A program that plays `tallied-quest.ts` with the client's default deadlines, and reports each answer at SIGTERM.
//
// `machines.play` runs it with a name and the gateways' addresses.
import { setTimeout as sleep } from 'node:timers/promises';
import { untilDone } from '../../examples/quest/bots/bot.ts';
import { connect } from '../../src/client/index.ts';
import type world from './tallied-quest.ts';

const EVERY_MS = 150;
const COUNTERS = ['grouped', 'nearby', 'stored'] as const;

export interface Tally {
  readonly counter: (typeof COUNTERS)[number];
  /** The new count, or the outcome of a call that failed. */
  readonly result: number | string;
  readonly waitMs: number;
  readonly atMs: number;
}

const [name = '', ...urls] = process.argv.slice(2);
const me = await connect<typeof world>(urls).enter({ name, password: 'correct horse' });
await untilDone(() => me.position.enter());
const tallies: Tally[] = [];
let isOver = false;
process.on('SIGTERM', () => (isOver = true));

async function count(counter: Tally['counter']): Promise<void> {
  const beganMs = Date.now();
  const outcome = await me[counter].up();
  const result = outcome.kind === 'done' ? outcome.value : JSON.stringify(outcome);
  tallies.push({ counter, result, waitMs: Date.now() - beganMs, atMs: Date.now() });
}

process.stdout.write('playing\n');
await Promise.all(
  COUNTERS.map(async (counter) => {
    do await count(counter).then(() => sleep(EVERY_MS));
    while (!isOver);
  }),
);
process.stdout.write(`${JSON.stringify(tallies)}\n`, () => process.exit(0));
