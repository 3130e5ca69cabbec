// A changed file is published in a world of real processes that holds a million rows, while players call: how long it takes, and
// for how long nobody is answered.
//
// `rules-change.ts` runs it for the word `published`. Every player has one call open at a time, and all change rows of the
// feature that changes. The silence is the longest time without an answer to anybody. The one before the publish shows
// what the machine itself adds.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../src/client/index.ts';
import { TRIED } from '../src/dev/rehearsal.ts';
import { readWorldFile } from '../src/host/core/world-file.ts';
import { playerCalls } from '../src/world/core/named-calls.ts';
import { player, valueOf } from '../test/support/players.ts';
import { allUp, until, up } from '../test/support/real-world.ts';
import { smallTopology } from '../test/support/small-topology.ts';
import { studioFolder } from '../test/support/studio-folder.ts';
import { mustEqual } from './proof.ts';
import { spread, table } from './spread.ts';

const MAIN = join(import.meta.dirname, '../src/cli/main.ts');
const BASE_PORT = 22_600;
const GATEWAYS: readonly number[] = [4, 5, 6].map((id) => BASE_PORT + id);
const ROWS_IF_NOT_SAID = 1_000_000;
const ROWS_PER_CALL = 5_000;
const PLAYERS = 20;
/** Of each player, between two calls: the world must not be busy with them alone. */
const PAUSE_MS = 20;
/** So long nothing changes before each publish, and after it: copies still bring old rows up to date then. */
const QUIET_MS = 5_000;

interface Published {
  readonly commandMs: number;
  readonly inForceMs: number;
  readonly silenceBeforeMs: number;
  readonly silenceTriedMs: number;
  readonly silenceChangedMs: number;
}

/** What players may notice of a change differs: copies build a new index before it, and gateways hold calls with other arguments back. */
const KINDS = ['another rule and a new column', 'besides, a new index and a new argument'] as const;

/** Changes of both kinds come by turns. */
function sourceOf(change: number): string {
  const more = Array.from({ length: change }, (_, place) => `level${place}: t.int.default(7)`);
  const isIndexed = change > 0 && change % KINDS.length === 0;
  const columns = more.map((column, place) => (isIndexed && place === change - 1 ? `${column}.index` : column));
  const taken = more.slice(0, Math.floor(change / KINDS.length));
  return `
import { feature, t, table, takes, world } from 'bluemarble';

const hoard = feature('linearizable', {
  entities: table({ ${['key: t.int.key', 'value: t.int', 'label: t.text(64)', ...columns].join(', ')} }).storageShare(10_000),
}).commands({
  fill: takes({ from: t.int }, ({ entities }, { from }) => {
    for (let key = from; key < from + ${ROWS_PER_CALL}; key++) entities.put({ key, value: key * 7, label: \`entity \${key} of the hoard\`${more.map((_, place) => `, level${place}: 1`).join('')} });
    return { rows: from + ${ROWS_PER_CALL} };
  }),
  touch: takes({ ${['key: t.int', ...taken].join(', ')} }, ({ entities }, { key }) => ({ value: entities.get(key) ? entities.update(key, { value: key + ${change} }).value : 0 })),
});

export default world({ hoard });
`;
}

export async function benchPublishedChanges(rounds: number, rows: number = ROWS_IF_NOT_SAID): Promise<void> {
  const ends: (() => void)[] = [];
  const ending = { after: (end: () => void): void => void ends.push(end) };
  try {
    const home = studioFolder(ending);
    const [file, folder, topology] = ['hoard.ts', 'world', 'small.json'].map((name) => join(home, name)) as [
      string,
      string,
      string,
    ];
    writeFileSync(file, sourceOf(0));
    writeFileSync(topology, JSON.stringify(smallTopology({ basePort: BASE_PORT, gateways: 0 })));
    const world = up(ending, folder, '--topology', topology, '--world', file);
    await until(world, allUp);
    const calls = playerCalls((await readWorldFile(file)).features);
    const players = await Promise.all(
      Array.from({ length: PLAYERS }, (_, place) =>
        player(ending, { name: `keeper-${place}`, ports: GATEWAYS, calls }),
      ),
    );
    await fill(players, rows);
    const all: Published[] = [];
    for (let change = 1; change <= rounds * KINDS.length; change++) {
      writeFileSync(file, sourceOf(change));
      all.push(await publishUnder(players, { file, folder, rows }));
      const last = valueOf(await (players[0] as Client).ask('hoard.touch', { key: rows - 1 })) as {
        readonly value: number;
      };
      mustEqual('the last row, by the new rule,', last.value, rows - 1 + change);
      process.stderr.write(`publish ${change} of ${rounds * KINDS.length}: ${JSON.stringify(all.at(-1))}\n`);
    }
    process.stdout.write(shown(all, rows));
  } finally {
    for (const end of ends.toReversed()) end();
  }
}

async function fill(players: readonly Client[], rows: number): Promise<void> {
  let next = 0;
  const work = async (nodeControl: Client): Promise<void> => {
    while (next < rows) {
      const from = next;
      next += ROWS_PER_CALL;
      valueOf(await nodeControl.ask('hoard.fill', { from }));
    }
  };
  await Promise.all(players.slice(0, 2).map(work));
  process.stderr.write(`${rows} rows are there\n`);
}

async function publishUnder(
  players: readonly Client[],
  { file, folder, rows }: { readonly file: string; readonly folder: string; readonly rows: number },
): Promise<Published> {
  const answers: number[] = [];
  let isOver = false;
  const nodeControls = players.map(async (nodeControl, place) => {
    for (let key = place; !isOver; key = (key + 7_919) % rows) {
      valueOf(await nodeControl.ask('hoard.touch', { key }));
      answers.push(performance.now());
      await sleep(PAUSE_MS);
    }
  });
  await sleep(QUIET_MS);
  const beganMs = performance.now();
  const triedMs = await published(folder, file);
  const inForceMs = performance.now();
  await sleep(QUIET_MS);
  isOver = true;
  await Promise.all(nodeControls);
  return {
    commandMs: inForceMs - beganMs,
    inForceMs: inForceMs - triedMs,
    silenceBeforeMs: silence(answers, beganMs - QUIET_MS, beganMs),
    silenceTriedMs: silence(answers, beganMs, triedMs),
    silenceChangedMs: silence(answers, triedMs, inForceMs + QUIET_MS),
  };
}

/** As an operator does it. Resolves with the moment at which the trials were over. */
async function published(folder: string, file: string): Promise<number> {
  const child = spawn(process.execPath, [...process.execArgv, MAIN, 'publish', file, '--data', folder], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const beganMs = performance.now();
  let [text, triedMs] = ['', 0];
  child.stderr.setEncoding('utf8').on('data', (part: string) => {
    text += part;
    process.stderr.write(`after ${(performance.now() - beganMs).toFixed(0)} ms: ${part}`);
    if (triedMs === 0 && text.includes(TRIED)) triedMs = performance.now();
  });
  const [code] = (await once(child, 'close')) as [number | null];
  if (code !== 0 || triedMs === 0) throw new Error(`the publish ended with ${code}: ${text}`);
  return triedMs;
}

/** The longest time without an answer that ended within the span. */
function silence(answers: readonly number[], fromMs: number, toMs: number): number {
  let longestMs = 0;
  answers.forEach((atMs, place) => {
    if (atMs > fromMs && atMs <= toMs) longestMs = Math.max(longestMs, atMs - (answers[place - 1] ?? atMs));
  });
  return longestMs;
}

function shown(all: readonly Published[], rows: number): string {
  const row = (what: string, of: (each: Published) => number): Record<string, string> => ({
    [`a publish at ${rows.toLocaleString('en')} rows, ${PLAYERS} players, ms`]: what,
    ...Object.fromEntries(
      KINDS.map((kind, place) => [kind, spread(all.filter((_, at) => at % KINDS.length === place).map(of))]),
    ),
  });
  return table([
    row('the whole command', ({ commandMs }) => commandMs),
    row('from the end of the trials until it is in force everywhere', ({ inForceMs }) => inForceMs),
    row('silence before the publish', ({ silenceBeforeMs }) => silenceBeforeMs),
    row('silence while the change is tried', ({ silenceTriedMs }) => silenceTriedMs),
    row('silence while and after the rules change', ({ silenceChangedMs }) => silenceChangedMs),
  ]);
}
