// `--timeout` limits a whole change, also while the world can't take it.
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import test from 'node:test';
import { serveControl } from '../../../src/adapters/node/processes/control.ts';
import { makeChange } from '../../../src/host/growth/change-command.ts';
import { folderOf } from '../../support/real-world.ts';
import { skippingClock } from '../../support/skipping-clock.ts';

const WAIT_MS = 5_000;
const LATER = { kind: 'later', sentence: "The group that keeps the topology doesn't answer." };

/** Each returns the supervisor's answer to the request at this time. */
const WORLDS: Readonly<Record<string, (nowMs: number) => object>> = {
  'has no leader': () => LATER,
  'is busy': () => ({ kind: 'refused', sentence: 'A publish runs.', endsByItself: true }),
  'takes it late': (nowMs) => (nowMs < 3_000 ? LATER : { kind: 'wished', isChanged: true, revision: 2 }),
};

for (const [name, answerAt] of Object.entries(WORLDS))
  test(`a change gives up at its time limit if the world ${name}`, async (t) => {
    const [folder, time] = [folderOf(t), { nowMs: 0 }];
    mkdirSync(folder);
    const stuck = { kind: 'wish-progress', awaited: ['economy is adding node-3'], problems: [] };
    const server = await serveControl({ folder, inUse: '' }, async (question) =>
      (question as { kind: string }).kind === 'wish' ? answerAt(time.nowMs) : stuck,
    );
    const { code } = await makeChange(
      { kind: 'cancel-drain', nodes: ['node-3'] },
      { folder, isJson: false, waitMs: WAIT_MS, finished: '' },
      { clock: skippingClock(time), terminal: { note() {} } },
    ).finally(() => server.close());
    assert.deepEqual([code, time.nowMs], [1, WAIT_MS]);
  });
