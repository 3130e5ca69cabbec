// A real world has only the features that its file lists.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect } from '../../../src/client/index.ts';
import type { WorldDescription } from '../../../src/wire/calls/world-description.ts';
import type chosen from '../../manual/stock.ts';
import { urlOf, valueOf } from '../../support/players.ts';
import { allUp, until, upSmall } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const WORLD = fileURLToPath(import.meta.resolve('../../manual/stock.ts'));
const SYSTEM = 'account position moderation erasures cases names holdings trade shards gifts undo spawns'.split(' ');

test("a world offers only the system's calls, the listed ones and its own, and has its own chat", async (t) => {
  const { world, basePort } = await upSmall(t, '--world', WORLD);
  await until(world, allUp);
  const { features } = (await (await fetch(`http://127.0.0.1:${basePort + 4}/v1/calls`)).json()) as WorldDescription;
  assert.deepEqual(Object.keys(features).toSorted(), [...SYSTEM, 'guilds', 'mail', 'chat'].toSorted());
  assert.deepEqual(Object.keys(features['chat']?.calls ?? {}), ['say']);

  const entrance = connect<typeof chosen>(urlOf(basePort + 4), { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS });
  const me = await entrance.enter({ name: 'ann', password: 'long enough' });
  t.after(() => me.session.close());
  valueOf(await me.position.enter({ lat: 488_566_000, lon: 23_522_000 }));
  const heard: unknown[] = [];
  me.chat.said.on((said) => heard.push(said));
  valueOf(await me.chat.say({ text: 'hello' }));
  await waitUntil('the push arrives', () => heard.length > 0);
  assert.deepEqual(heard, [{ text: 'hello' }]);
  const { gold, items } = valueOf(await me.holdings.mine());
  assert.deepEqual([gold, items.map(({ kind }) => kind)], [50, ['sword']]);
  assert.equal(valueOf(await me.guilds.found({ name: 'Owls' })).name, 'Owls');
});
