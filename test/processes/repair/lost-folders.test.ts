// A world on one machine whose disk kept the data of one global node of three.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { untilNight } from '../../support/nightly.ts';
import { allUp, end, order, until, up, upSixNodes } from '../../support/real-world.ts';

test(
  'a world that lost most members of its groups starts at a word, and gets new ones',
  { skip: untilNight },
  async (t) => {
    const { world: first } = await upSixNodes(t);
    await until(first, (view) => allUp(view) && view.groups.every(({ leader }) => leader !== undefined));
    await end(first, 'SIGTERM');
    for (const name of ['global-2', 'global-3']) rmSync(join(first.folder, name), { recursive: true });

    const refused = up(t, first.folder);
    const [code] = await once(refused.process, 'exit');
    assert.notEqual(code, 0);
    assert.match(await refused.err, /`bluemarble up --accept-loss global-2,global-3` continues with the others/);

    const second = up(t, first.folder, '--accept-loss', 'global-2,global-3');
    await until(second, ({ groups, nodes }) => {
      const failed = nodes.filter(({ condition }) => condition === 'failed').map(({ name }) => name);
      return failed.join() === 'global-2,global-3' && groups.every(({ leader }) => leader === 'global-1');
    });
    for (const node of ['global-2', 'global-3']) {
      await order(second, { kind: 'replace', node });
      await until(second, ({ inHand }) => inHand === undefined);
    }
    await until(second, (view) => allUp(view) && view.troubles.length === 0);
    await end(second, 'SIGTERM');
  },
);
