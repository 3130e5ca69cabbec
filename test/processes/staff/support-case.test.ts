// A support case in a world of real processes: a player lost an item, and gets it back once, whatever dies meanwhile.
import assert from 'node:assert/strict';
import { globSync, rmSync } from 'node:fs';
import test from 'node:test';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { type Ran, runCommand } from '../../support/program.ts';
import { allUp, end, order, until, upSixNodes } from '../../support/real-world.ts';

test(
  'a player gets back what was lost, once, while the leaders that record and decide it die',
  { skip: untilNight },
  async (t) => {
    const { world, basePort } = await upSixNodes(t, '--engine', 'archive=sqlite:');
    await until(world, allUp);
    const bluemarble = (...words: string[]): Promise<Ran> => runCommand([...words, '--data', world.folder]);
    const ada = await player(t, { name: 'ann', ports: [basePort + 5, basePort + 4] });
    valueOf(await ada.call('names.claim', { name: 'Ada' }));
    valueOf(await ada.call('holdings.open', null));
    valueOf(await ada.enter({ lat: 488_566_000, lon: 23_522_000 }));

    const who = await bluemarble('player', 'who', 'ada', '--why', 'ticket 812');
    assert.deepEqual([who.code, who.err], [0, '']);
    assert.match(
      who.out,
      /^player \d+ {2}Ada \(log-in ann\) {2}online in east\n {2}holdings {2}1,000 gold, 3 items: lantern, compass, rope\n {2}log-ins {3}password$/,
    );
    const { player: number } = JSON.parse((await bluemarble('player', 'who', 'ann', '--json')).out) as {
      readonly player: number;
    };
    assert.deepEqual((await bluemarble('player', 'who', 'nobody')).code, 2);

    const args = JSON.stringify({ player: number, gold: 50, items: ['sextant'] });
    const preview = await bluemarble('feature', 'call', 'holdings.give', args, '--why', 'ticket 812', '--preview');
    assert.match(preview.out, /Nothing is done yet\.\n50 gold comes to player \d+\nsextant 4 comes to player \d+$/);
    assert.match((await bluemarble('feature', 'call', 'holdings.give', args)).err, /needs a reason.*nothing was done/);
    assert.doesNotMatch(preview.err, /staff call/);

    // The call is under way while the leader dies that records it, and again while the one dies that decides it.
    let staffCall = 0;
    for (const group of ['auth', 'economy']) {
      const under = bluemarble(
        'feature',
        'call',
        'holdings.give',
        args,
        '--why',
        'ticket 812',
        '--id',
        'case-812',
        '--json',
      );
      await order(world, { kind: 'kill', nodes: [`leader:${group}`] });
      const answer = JSON.parse((await under).out) as {
        readonly kind: string;
        readonly value: unknown;
        readonly staffCall: number;
      };
      assert.deepEqual([answer.kind, answer.value], ['done', { gold: 50, items: [{ id: 4, kind: 'sextant' }] }]);
      staffCall = answer.staffCall;
      const { nodes } = await until(world, (view) => !allUp(view));
      await order(world, {
        kind: 'restart',
        nodes: nodes.filter(({ condition }) => condition !== 'up').map(({ name }) => name),
      });
      await until(world, allUp);
    }
    const { gold, items } = valueOf(await ada.call('holdings.mine', null));
    assert.deepEqual([gold, items.length], [1_050, 4]);

    const told = (moves: string): RegExp =>
      new RegExp(
        `holdings\\.give by \\S+ \\(staff call ${staffCall}: ticket 812\\): ${moves}sextant 4 comes to player ${number}$`,
      );
    const byName = await bluemarble('world', 'audit', 'player', 'Ada');
    assert.match(
      byName.out.split('\n').find((line) => line.includes('sextant')) ?? '',
      told(`50 gold comes to player ${number}; `),
    );
    assert.equal(await end(world, 'SIGTERM'), 0);
    // The audit logs say it without the world, too, and so does the archive once they are gone.
    assert.match((await bluemarble('world', 'audit', 'item', '4')).out, told(''));
    assert.equal((await bluemarble('world', 'archive')).code, 0);
    for (const file of globSync(`${world.folder}/global-*/books-*.bin`)) rmSync(file);
    assert.match((await bluemarble('world', 'audit', 'item', '4')).out, told(''));
    const staff = (await bluemarble('world', 'audit', 'staff')).out.split('\n');
    assert.equal(staff.filter((line) => line.includes('holdings.give by')).length, 1);
    assert.ok(
      staff.some((line) => / {2}who by \S+ \(ticket 812\): \{"player":\d+\}$/.test(line)),
      staff.join('\n'),
    );
  },
);
