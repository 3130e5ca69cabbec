// A player who signs again and again while features are published, and then counts the signatures.
//
// Tests run it on a machine by `machines.play`, with the addresses of gateways. It prints `signing` once it plays; on SIGTERM
// it prints a `Signed`.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../src/client/index.ts';
import { valueOf } from './players.ts';
import { PATIENCE_MS } from './wait-until.ts';

export interface Signed {
  /** How often the world has said that it is done, and how many signatures it has. */
  readonly done: number;
  readonly counted: number;
  /** The longest that a signature took. */
  readonly longestMs: number;
}

/** Without it, this one player takes all the processor time that the nodes can get. */
const REST_MS = 50;

const calls = {
  'notes.sign': { kind: 'command', promise: 'linearizable' },
  'notes.signatures': { kind: 'query', promise: 'linearizable' },
} as const;
const client = connect({ urls: process.argv.slice(2), calls, deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS });
valueOf(await client.register({ name: 'ann', password: 'long enough' }));
console.log('signing');
let isOver = false;
process.once('SIGTERM', () => (isOver = true));
let done = 0;
let longestMs = 0;
while (!isOver) {
  const beganMs = performance.now();
  valueOf(await client.ask('notes.sign'));
  done += 1;
  longestMs = Math.max(longestMs, performance.now() - beganMs);
  await sleep(REST_MS);
}
const counted = Number(valueOf(await client.ask('notes.signatures')));
const signed: Signed = { done, counted, longestMs: Math.round(longestMs) };
console.log(JSON.stringify(signed));
process.exit();
