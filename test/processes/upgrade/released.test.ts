// Worlds of released versions on today's nodes: all facts are found, and everything goes on.
//
// One world was killed at work. The other was stopped in order, and takes a new feature.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type { NodeAudit } from '../../../src/wire/status/status.ts';
import { unpack, WORLDS } from '../../released/archive.ts';
import { type Asked, PlainPlayer } from '../../released/plain-player.ts';
import { untilNight } from '../../support/nightly.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { type Gateway, GATEWAYS } from '../../support/players.ts';
import { allUp, end, folderOf, until, up, type Up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const DEMO = join(import.meta.dirname, '../../../examples/demo.ts');
const BELL = "{ bell: feature('linearizable', {}).commands({ ring: () => 1 }) },";
const CORRECTION = 3;
const CORRECTION_BYTES = 14;

interface Fact extends Asked {
  readonly value?: unknown;
  /** One of these: it was asked for when the world was killed. */
  readonly either?: readonly unknown[];
  /** In the list that is answered. */
  readonly contains?: readonly unknown[];
  readonly rejected?: string;
}

interface Facts {
  readonly keepers: readonly Keeper[];
  readonly world: {
    /** What the economy counts. */
    readonly audited: Readonly<Record<string, { readonly least: number; readonly most?: number }>>;
    /** How far each log had come at least. */
    readonly places: Readonly<Record<string, { readonly applied: number }>>;
  };
}

interface Keeper {
  readonly name: string;
  readonly password: string;
  readonly player: number;
  readonly gateway: Gateway;
  readonly facts: readonly Fact[];
  readonly later: readonly Fact[];
}

test('a world of 8791e2f that was killed at work has all that it had', { skip: untilNight }, async (t) => {
  const [world, port] = await released(t, '8791e2f-killed');
  await countAll('8791e2f-killed', port);
  await findAll('8791e2f-killed', port);
  assert.equal(await end(world, 'SIGTERM'), 0, await world.err);
});

test('a world of 8791e2f takes a new feature', async (t) => {
  const file = join(studioFolder(t), 'world.ts');
  writeFileSync(file, `import { feature } from 'bluemarble';\n${readFileSync(DEMO, 'utf8').replace('{},', BELL)}`);
  const words = ['--world', file, '--players', '5', '--json'];
  const [world, port] = await released(t, '8791e2f-ended', ...words);
  await findAll('8791e2f-ended', port);
  assert.equal(await end(world, 'SIGTERM'), 0, await world.err);
});

async function released(t: TestContext, name: string, ...words: string[]): Promise<readonly [Up, number]> {
  const [folder, port] = [folderOf(t), await freeBasePort()];
  unpack(name, folder);
  const world = up(t, folder, '--port', String(port), ...words);
  await until(world, allUp);
  return [world, port];
}

function factsOf(name: string): Facts {
  return JSON.parse(readFileSync(join(WORLDS, `${name}.json`), 'utf8')) as Facts;
}

/** Every copy of every log comes as far as it was, and the economy's books are those of then. */
async function countAll(name: string, port: number): Promise<void> {
  const { audited, places } = factsOf(name).world;
  for (const { httpPort, name: node } of seedTopology({ world: 'any', basePort: port }).nodes) {
    const groups = await waitUntil(`${node} has applied all that it had`, async () => {
      const audit = (await (await fetch(`http://127.0.0.1:${httpPort}/v1/audit?fresh`)).json()) as NodeAudit;
      return audit.groups.every(({ group, applied }) => applied >= (places[group]?.applied ?? 0)) && audit.groups;
    });
    const books = groups.find(({ group }) => group === 'economy')?.facts['holdings.audit'];
    for (const [what, { least, most = Infinity }] of Object.entries(books === undefined ? {} : audited)) {
      const counted = (books as Readonly<Record<string, number>>)[what] ?? -1;
      assert.ok(counted >= least && counted <= most, `${node} counts ${counted} as ${what}, not ${least} to ${most}`);
    }
  }
}

/** All that its players had, and then what they were about to do. */
async function findAll(name: string, port: number): Promise<void> {
  for (const keeper of factsOf(name).keepers) {
    const player = await PlainPlayer.at(port + GATEWAYS[keeper.gateway]);
    await player.logIn(keeper.name, keeper.password);
    assert.equal(player.player, keeper.player);
    for (const fact of [...keeper.facts, ...keeper.later]) {
      const outcome = await player.ask(fact);
      assert.ok(isAs(fact, outcome), `${keeper.name} finds ${JSON.stringify(fact)}, not ${JSON.stringify(outcome)}`);
    }
    const { args } = keeper.facts.find(({ call }) => call === 'position.enter') ?? {};
    const { lat, lon } = args as { readonly lat: number; readonly lon: number };
    const correction = await player.moveTo({ lat: lat + 1_000_000, lon }, CORRECTION, CORRECTION_BYTES);
    assert.deepEqual([correction.getInt32(5, true), correction.getInt32(9, true)], [lat, lon]);
    player.leave();
  }
}

function isAs(
  { value, either = [value], contains, rejected }: Fact,
  outcome: { value?: unknown; reason?: string },
): boolean {
  if (rejected !== undefined) return outcome.reason === rejected;
  const found = outcome.value;
  if (contains === undefined) return either.some((each) => holds(each, found));
  return Array.isArray(found) && contains.every((each) => found.some((one) => holds(each, one)));
}

/** Later versions may add fields. */
function holds(expected: unknown, found: unknown): boolean {
  if (typeof expected !== 'object' || expected === null) return expected === found;
  if (typeof found !== 'object' || found === null) return false;
  if (Array.isArray(expected) && expected.length !== (found as readonly unknown[]).length) return false;
  return Object.entries(expected).every(([name, field]) => holds(field, (found as Record<string, unknown>)[name]));
}
