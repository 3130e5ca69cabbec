// The client of 0.3.0 knows nothing of realms, and still plays in the right one.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import type * as shipped from '../../../src/client/client.ts';
import { clientAt, settled, start, until, who } from '../../support/door-game.ts';
import { releasedSources, withoutRelease } from '../../support/released-sources.ts';

const RELEASE = '4922014';

test(
  'a released client finds its realm, follows a merge, and waits in a queue',
  { skip: withoutRelease(RELEASE) },
  async (t) => {
    const sources = releasedSources(t, RELEASE, 'src/base', 'src/wire', 'src/client');
    const { Client } = (await import(pathToFileURL(join(sources, 'src/client/client.ts')).href)) as typeof shipped;
    const game = await start('grown');
    (await game.player('bao', 'asia')).session.close();
    const bao = clientAt(game, 'node-1', {}, Client);
    assert.equal((await settled(game, bao.logIn(who('bao')))).kind, 'done');
    assert.partialDeepStrictEqual(await settled(game, bao.enter()), { value: { region: 'realm-asia' } });
    assert.equal((await settled(game, bao.ask('purse.earn', {}))).kind, 'done');

    const regions: string[] = [];
    bao.onMotion((motion) => void (motion.kind === 'entered' && regions.push(motion.entered.region)));
    await game.mergeRealm('asia', 'eu', { acceptLoss: true });
    await until(game, () => regions.includes('eu'));
    assert.partialDeepStrictEqual(await settled(game, bao.ask('purse.gold', {})), { value: 1 });

    await game.addRealm('eu', { playersMax: 1 });
    const eve = clientAt(game, 'node-1', {}, Client);
    await settled(game, eve.register(who('eve')));
    await until(game, () => eve.place === 1);
    await game.addRealm('eu', { playersMax: 2 });
    assert.partialDeepStrictEqual(await settled(game, eve.enter()), { value: { region: 'eu' } });
    game.check();
  },
);
