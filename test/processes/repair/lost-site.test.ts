// An operator follows `status` after a new site has lost all its founders.
import assert from 'node:assert/strict';
import test from 'node:test';
import { troublesOf } from '../../../src/wire/status/troubles.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, until, upSixNodes } from '../../support/real-world.ts';

const FOUNDERS = ['first', 'second', 'third'];

test('a new site starts again on other nodes, and its lost founders are drained', { skip: untilNight }, async (t) => {
  const { world } = await upSixNodes(t);
  const run = async (...words: string[]): Promise<void> => {
    const { code, out, err } = await runCommand([...words, '--data', world.folder]);
    assert.equal(code, 0, `${words.join(' ')}: ${out}${err}`);
  };
  const { regions } = await until(world, allUp);
  for (const name of FOUNDERS) await run('node', 'add', name, '--kind', 'global');
  await until(world, allUp);
  await run('world', 'site', 'add', 'europe', FOUNDERS.join());
  await until(world, ({ groups }) => groups.some(({ group, leader }) => group === 'site-europe' && leader));
  for (const name of FOUNDERS) await run('fault', 'kill', name);
  await run('world', 'site', 'add', 'europe', regions[0]?.copies.map(({ name }) => name).join() ?? '', '--no-wait');
  await until(world, (view) => troublesOf(view).join().includes('site add europe NODES --accept-loss'));

  await run('world', 'site', 'add', 'europe', 'global-1,global-2,global-3', '--accept-loss');
  await run('node', 'drain', ...FOUNDERS);
  await until(world, (view) => troublesOf(view).length === 0 && view.unfinished?.length === 0);
});
