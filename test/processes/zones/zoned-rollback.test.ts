// A player writes the first row of a zoned table while a publish removes it.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { systemClock as clock } from '../../../src/adapters/node/clock.ts';
import { openTerminal } from '../../../src/adapters/node/terminal.ts';
import { publishFile } from '../../../src/host/publish/publish.ts';
import { player, valueOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, until, upSmall } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const EAST = 5;
const source = (tables: string, commands: string): string => `import { feature, t, table, world } from 'bluemarble';
const camp = feature('regional', { fires: table({ id: t.id, place: t.place.seen }), ${tables} });
export default world({ camp: camp.commands({ ${commands} }) }, { stock: [] });`;

test('a first row after the trial brings its table back to all zones', async (t) => {
  const file = join(studioFolder(t), 'world.ts');
  const wear = 'wear: ({ hats, player }) => hats.put({ player, worn: (hats.get(player)?.worn ?? 0) + 1 }).worn';
  writeFileSync(file, source('hats: table({ player: t.player.key, worn: t.int })', wear));
  const { world, basePort } = await upSmall(t, '--world', file);
  const { folder } = world;
  await until(world, allUp);
  const split = await runCommand([
    ...'region zone split east --at 48.8,2.3 --km 1 --no-simulation --data'.split(' '),
    folder,
  ]);
  assert.equal(split.code, 0, split.err);
  const calls = { 'camp.wear': { kind: 'command', promise: 'regional' } } as const;
  const ann = await player(t, { name: 'ann', ports: [basePort + EAST], calls });
  const rehearse = async (): Promise<readonly string[]> => {
    assert.equal(valueOf(await ann.ask('camp.wear', null, { region: 'east' })), 1);
    return [];
  };
  let said = '';
  const print = (part: string): void => void (said += part);
  const terminal = { ...openTerminal(), print, note: print };
  writeFileSync(file, source('', ''));
  const options = { folder, file, isDryRun: false, isJson: false, trialMs: undefined, rehearse };
  assert.equal(await publishFile(options, { terminal, clock }), 1, said);
  assert.match(said, /camp\.hats.*The previous file applies again/s);
  assert.equal(valueOf(await ann.ask('camp.wear', null, { region: 'east' })), 2);
  assert.equal(await end(world, 'SIGINT'), 0);
});
