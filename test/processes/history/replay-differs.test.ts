// A studio's rule takes a price from its machine, in a branch that the trial's random calls miss.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { connect } from '../../../src/client/index.ts';
import { untilNight } from '../../support/nightly.ts';
import { type Ending, urlOf } from '../../support/players.ts';
import { allUp, end, until, up, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const RARE_WARE = 914_217;

/** Starts a world in which ann has bought at this price. */
async function buyAt(t: Ending, price: string) {
  const file = join(studioFolder(t), 'world.ts');
  writeFileSync(
    file,
    `import { feature, t, table, takes, world } from 'bluemarble';
    const price = ${price};
    const shop = feature('linearizable', { bills: table({ player: t.player.key, sum: t.counter }) })
      .commands({
        buy: takes({ ware: t.int }, ({ bills, player }, { ware }) =>
          void bills.add(player, { sum: ware === ${RARE_WARE} ? price : 1 })),
      });
    export default world({ shop });`,
  );
  const { world, basePort } = await upSixNodes(t, '--world', file);
  await until(world, allUp);
  const entrance = connect([urlOf(basePort + 4)], { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS });
  const ann = await entrance.enter({ name: 'ann', password: 'long enough' });
  t.after(() => ann.session.close());
  const { shop } = ann as unknown as { shop: { buy(args: object): Promise<{ kind: string }> } };
  assert.equal((await shop.buy({ ware: RARE_WARE })).kind, 'done');
  return world;
}

test(
  'a world whose replay differs names the call and serves nobody, until the input is put back',
  { skip: untilNight },
  async (t) => {
    process.env['SWORD_KEY'] = '5';
    const world = await buyAt(t, 'Number(process.env.SWORD_KEY)');
    await end(world, 'SIGTERM');

    const stderrs = (): string[] =>
      readdirSync(world.folder)
        .filter((name) => name.endsWith('.stderr'))
        .map((name) => readFileSync(join(world.folder, name), 'utf8'));
    process.env['SWORD_KEY'] = '500';
    const edited = up(t, world.folder);
    const said = await waitUntil('a node stops', () => stderrs().find((text) => text.includes('The replay')));
    if (edited.process.exitCode === null) await end(edited, 'SIGTERM');
    assert.doesNotMatch(await edited.err, /--accept-loss/);
    assert.match(said, /The replay of economy differs at entry \d+ \(shop\.buy by player 1\)/);

    process.env['SWORD_KEY'] = '5';
    await until(up(t, world.folder), allUp);
  },
);

test('`status` names the call that each copy has decided in its own way', { skip: untilNight }, async (t) => {
  const world = await buyAt(t, 'process.pid');
  await until(world, ({ troubles }) =>
    troubles.some(({ text }) => /decided entry \d+ \(shop\.buy by player 1\) differently/.test(text)),
  );
});
