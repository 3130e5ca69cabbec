// The examples as players meet them: a world of real processes, whose leader is killed between two calls of each feature.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'node:test';
import world from '../../../examples/world.ts';
import { connect } from '../../../src/client/index.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { GATEWAYS } from '../../support/players.ts';
import { allUp, folderOf, order, until, up } from '../../support/real-world.ts';
import { PATIENCE_MS } from '../../support/wait-until.ts';

const EXAMPLES = join(import.meta.dirname, '../../../examples');

test(
  'the examples go on, whole, after the leader of the economy and the primary of a region are killed',
  { skip: untilNight },
  async (t) => {
    const basePort = await freeBasePort();
    const running = up(t, folderOf(t), '--world', join(EXAMPLES, 'world.ts'), '--port', String(basePort));
    await until(running, allUp);
    const patience = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
    const gateway = (region: keyof typeof GATEWAYS): string => `ws://127.0.0.1:${basePort + GATEWAYS[region]}`;
    const enter = (name: string) =>
      connect<typeof world>(gateway('asia'), patience).enter({ name, password: 'a long password' });
    const [ann, bob] = [await enter('ann'), await enter('bob')];
    t.after(() => [ann, bob].forEach(({ session }) => session.close()));

    assert.equal((await ann.waves.wave().orThrow()).count, 1);
    const { lot } = await ann.auction.open({ title: 'a rope' }).orThrow();
    await bob.auction.bid({ lot, gold: 5 }).orThrow();
    await ann.bank.deposit({ gold: 500 }).orThrow();
    const { points } = await ann.ladder.hunt().orThrow();
    const shot = await ann.hunt.shoot(null, { region: 'eu' }).orThrow();
    await ann.tavern.enter({ name: 'Ann' }, { region: 'eu' }).orThrow();
    await order(running, { kind: 'kill', nodes: ['leader:economy', 'primary:eu'] });

    assert.equal((await ann.waves.wave().orThrow()).count, 2);
    const own = await ann.auction.bid({ lot, gold: 9 });
    assert.equal(own.kind === 'rejected' && own.reason, 'your-own');
    assert.equal((await bob.auction.bid({ lot, gold: 9 }).orThrow()).gold, 9);
    assert.equal(await ann.bank.balance().orThrow(), 500);
    assert.deepEqual(
      (await ann.ladder.best({}).orThrow()).map((each) => each.points),
      [points],
    );
    assert.equal((await ann.tavern.say({ text: 'still here' }, { region: 'eu' }).orThrow()).from, 'Ann');
    const again = await ann.hunt.shoot(null, { region: 'eu' }).orThrow();
    assert.ok(shot.gold >= 1 && again.gold <= 6);

    const environment = { ...process.env, BLUEMARBLE_URL: gateway('asia') };
    const run = (file: string): string => {
      const { stdout, stderr } = spawnSync(process.execPath, [...process.execArgv, join(EXAMPLES, file)], {
        encoding: 'utf8',
        env: environment,
      });
      assert.equal(stderr, '');
      return stdout;
    };
    assert.match(run('wave.ts'), /count: 1 \}.*count: 2 \}/s);
    assert.equal(run('play.ts'), 'your-own\n');
  },
);
