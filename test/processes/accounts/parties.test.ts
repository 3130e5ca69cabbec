// A running world gains parties. The shipped client forms one, and staff find it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import type dungeon from '../../../examples/dungeon.ts';
import { connect } from '../../../src/client/index.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, until, upSmall } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const WITH = fileURLToPath(new URL('../../../examples/dungeon.ts', import.meta.url));
const WITHOUT = fileURLToPath(new URL('../../support/one-character-world.ts', import.meta.url));

test('a running world gains parties, matches three players, and exports a party', { skip: untilNight }, async (t) => {
  const { world, basePort } = await upSmall(t, '--world', WITHOUT, '--json');
  await until(world, allUp);
  const printed = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await runCommand([...words, '--data', world.folder]);
    assert.equal(code, 0, err);
    return out;
  };
  await printed('publish', WITH);
  const runs: number[] = [];
  const enter = async (name: string) => {
    const player = await connect<typeof dungeon>([urlOf(basePort + 4)]).enter({ name, password: 'correct horse' });
    t.after(() => player.session.close());
    player.dungeon.began.on(({ run }) => void runs.push(run));
    return player;
  };
  const [ann, ben, cyd] = [await enter('ann'), await enter('ben'), await enter('cyd')];
  let members: readonly number[] = [];
  ben.parties.mine.watch((mine) => void (members = mine.members));
  await ann.parties.invite({ player: ben.session.player }).orThrow();
  await ben.parties.accept({ from: ann.session.player }).orThrow();
  for (const each of [ann, cyd]) await each.parties.queue({ name: 'vault' }).orThrow();
  await waitUntil('all three have begun the run', () => runs.length === 3 && members.length === 3);
  assert.equal(new Set(runs).size, 1);
  assert.match(await printed('player', 'export', 'ben', '--why', 'a request'), /parties\.members/);
});
