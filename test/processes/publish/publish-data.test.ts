// A running world takes a changed data file, and replays earlier purchases at their own prices.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, order, until, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const EXAMPLES = join(import.meta.dirname, '../../../examples');
const GATEWAYS = [4, 5];

test('each purchase keeps its price when all nodes replay without the data file', { skip: untilNight }, async (t) => {
  const studio = studioFolder(t);
  for (const name of ['vendor.ts', 'data']) cpSync(join(EXAMPLES, name), join(studio, name), { recursive: true });
  const [file, items] = [join(studio, 'vendor.ts'), join(studio, 'data/items.csv')];
  const first = readFileSync(items, 'utf8');
  const calls = playerCalls((await readWorldFile(file)).features);
  const { world, basePort } = await upSixNodes(t, '--world', file);
  const { nodes } = await until(world, allUp);
  const ann = await player(t, { name: 'ann', ports: GATEWAYS.map((id) => basePort + id), calls });
  const goldAfterAxe = async (): Promise<number> => {
    valueOf(await ann.ask('vendor.buy', { kind: 'axe' }));
    return (valueOf(await ann.ask('holdings.mine')) as { readonly gold: number }).gold;
  };
  const publishAt = (price: string) => {
    writeFileSync(items, first.replace('120', price));
    return runCommand(['publish', file, '--data', world.folder]);
  };
  valueOf(await ann.ask('holdings.open'));
  assert.equal(await goldAfterAxe(), 880);

  const refused = await publishAt('free');
  assert.equal(refused.code, 2);
  assert.match(refused.err, /data\/items\.csv, line 2, column C: price is "free"/);
  assert.equal(await goldAfterAxe(), 760);
  const done = await publishAt('200');
  assert.equal(done.code, 0, done.err + done.out);
  assert.equal(await goldAfterAxe(), 560);

  rmSync(items);
  const names = nodes.map(({ name }) => name);
  await order(world, { kind: 'kill', nodes: names });
  await until(world, (view) => view.nodes.every(({ condition }) => condition === 'down'));
  await order(world, { kind: 'restart', nodes: names });
  await until(world, allUp);
  assert.equal(await goldAfterAxe(), 360);
});
