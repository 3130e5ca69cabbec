// The latency of a request beside plain commands, as one player of a real world gets it.
//
// The player makes one call after the other. The benchmark fails unless each call was done exactly once.
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type Pending } from '../src/client/index.ts';
import { freeBasePort } from '../test/support/free-base-port.ts';
import { GATEWAYS, urlOf } from '../test/support/players.ts';
import { allUp, end, until, up } from '../test/support/real-world.ts';
import { studioFolder } from '../test/support/studio-folder.ts';
import { mustEqual, untilDone } from './proof.ts';
import type world from './requests/world.ts';
import { table, tail } from './spread.ts';

/** So many of each kind come first and don't count, because the engine still compiles. */
const WARM_UP_SHARE = 0.25;

export async function benchRequests(calls: number): Promise<void> {
  const ends: (() => unknown)[] = [];
  const ending = { after: (last: () => unknown) => void ends.unshift(last) };
  try {
    const [folder, port] = [studioFolder(ending), await freeBasePort()];
    const file = join(folder, 'world.ts');
    copyFileSync(join(import.meta.dirname, 'requests', 'world.ts'), file);
    const running = up(ending, join(folder, 'data'), '--world', file, '--port', String(port));
    await until(running, allUp);
    ending.after(() => end(running, 'SIGTERM'));
    const me = await connect<typeof world>(urlOf(port + GATEWAYS.eu)).enter({ remember: false });
    ending.after(() => me.session.close());
    const kinds = {
      'a command in a region': () => me.town.look(),
      'a command in the economy': () => me.shop.buy(),
      'a request from a region to the economy': () => me.town.buy(),
    };
    const rows = [];
    for (const [name, call] of Object.entries(kinds))
      rows.push({ call: name, ms: tail(await latenciesOf(call, calls)) });
    process.stdout.write(table(rows, 'min / median / p99 / max'));
  } finally {
    for (const last of ends) await last();
  }
}

/** Each call returns a count, which must rise by one. */
export async function latenciesOf(call: () => Pending<number, string>, calls: number): Promise<readonly number[]> {
  let count = await untilDone('the first call', call);
  const latencies: number[] = [];
  for (let made = -Math.ceil(calls * WARM_UP_SHARE); made < calls; made++) {
    const beginMs = performance.now();
    const next = await call().orThrow();
    if (made >= 0) latencies.push(performance.now() - beginMs);
    count += 1;
    mustEqual("the call's count", next, count);
  }
  return latencies;
}
