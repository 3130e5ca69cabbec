// The protocol promises that a client which ignores the push `sent-on` still plays in the right realm.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Client } from '../../../src/client/client.ts';
import { clientAt, settled, start, until, who } from '../../support/door-game.ts';

/** Gets every frame but the push. */
class DeafClient extends Client {
  constructor(...[options, calls, Socket, clock]: ConstructorParameters<typeof Client>) {
    class DeafSocket extends Socket {
      constructor(url: string) {
        super(url.replace('lists=1', ''));
        const listen = this.addEventListener.bind(this) as (type: string, listener: Listener) => void;
        const listenDeafly = (type: string, listener: Listener): void =>
          listen(type, (event) => void (String(event.data).startsWith('{"push":"sent-on"') || listener(event)));
        Object.assign(this, { addEventListener: listenDeafly });
      }
    }
    super(options, calls, DeafSocket, clock);
  }
}
type Listener = (event: { readonly data?: unknown }) => void;

test('a client that ignores the push finds its realm, follows a merge, and waits in a queue', async () => {
  const game = await start('grown');
  (await game.player('bao', 'asia')).session.close();
  const bao = clientAt(game, 'node-1', {}, DeafClient);
  assert.equal((await settled(game, bao.logIn(who('bao')))).kind, 'done');
  assert.partialDeepStrictEqual(await settled(game, bao.enter()), { value: { region: 'realm-asia' } });
  assert.equal((await settled(game, bao.ask('purse.earn', {}))).kind, 'done');

  const regions: string[] = [];
  bao.onMotion((motion) => void (motion.kind === 'entered' && regions.push(motion.entered.region)));
  await game.mergeRealm('asia', 'eu', { acceptLoss: true });
  await until(game, () => regions.includes('eu'));
  assert.partialDeepStrictEqual(await settled(game, bao.ask('purse.gold', {})), { value: 1 });

  await game.addRealm('eu', { playersMax: 1 });
  const eve = clientAt(game, 'node-1', {}, DeafClient);
  await settled(game, eve.register(who('eve')));
  await until(game, () => eve.place === 1);
  await game.addRealm('eu', { playersMax: 2 });
  assert.partialDeepStrictEqual(await settled(game, eve.enter()), { value: { region: 'eu' } });
  game.check();
});
