// `export`, `erase`, `erasures` and `remove-guests` keep the manual's promises, against a world in this process.
import assert from 'node:assert/strict';
import test from 'node:test';
import { rejected } from '../../src/base/errors.ts';
import { exportPlayer } from '../../src/host/staff/export-player.ts';
import type { StaffAnswer } from '../../src/wire/staff/outside-call.ts';
import { FIND_PERSONAL, STORE_AS_LOG } from '../../src/wire/personal.ts';
import { untilNight } from '../support/nightly.ts';
import { REGION } from '../support/seed-world.ts';
import { type Ran, StaffedWorld } from '../support/staffed-world.ts';

const exportOf = (world: StaffedWorld): Promise<Ran> =>
  world.run((...rest) => exportPlayer({ player: '#1', why: 'asked' }, ...rest));

/** Runs an export while one log gives this answer. */
async function exportWith(world: StaffedWorld, log: string, answer: StaffAnswer): Promise<string> {
  const node = world.seed.node(REGION);
  const call: typeof node.call = async (asked) =>
    asked.call === FIND_PERSONAL && asked.region === log ? answer : (node.call?.(asked) ?? assert.fail());
  world.seed.nodes.set(REGION, { ...node, call });
  const { code, out, err } = await exportOf(world);
  world.seed.nodes.set(REGION, node);
  assert.equal(code, 1);
  assert.throws(() => JSON.parse(out));
  return err;
}

async function explainsRefusals(world: StaffedWorld): Promise<void> {
  for (const reason of ['unknown-call', 'bad-arguments'])
    assert.match(await exportWith(world, STORE_AS_LOG, rejected(reason)), /not complete\. Repeat it/);
  const lacking = await exportWith(world, 'auth', rejected('faulty-call', 'copy the code'));
  assert.match(lacking, /auth refused, so this export is not complete: copy the code/);
}

async function erasesWithinMinute(world: StaffedWorld): Promise<void> {
  const { clock } = world.seed;
  const texts = /Adelheid|my address|"ann"/g;
  const left = async () => new Set(JSON.stringify(JSON.parse((await exportOf(world)).out).rows).match(texts)).size;
  assert.equal(await left(), 3);
  const asked = await world.ask('erasures.erase', { player: 1, days: 0 }, { by: 'mara' });
  assert.ok(asked.kind === 'waiting');
  const dueAtMs = clock.wallMs();
  assert.equal((await world.confirm(asked.staffCall ?? assert.fail())).kind, 'done');
  do {
    await clock.live(2_000);
    assert.ok(clock.wallMs() - dueAtMs < 60_000, 'a minute has passed');
  } while ((await left()) > 0);
}

test('staff export and erase a player', { skip: untilNight }, async (t) => {
  const world = await StaffedWorld.open(t);
  const { link, session } = await world.seed.player('ann');
  const calls = {
    'names.claim': { name: 'Adelheid' },
    'friends.add': { player: 2 },
    'friends.note': { player: 2, note: 'my address' },
  };
  for (const [place, [call, args]] of Object.entries(calls).entries())
    assert.equal((await link.call(call, args, `${session}.${place + 1}`))['kind'], 'done', call);
  await t.test('an export that a log refuses says what helps', () => explainsRefusals(world));
  await t.test('names and texts are gone within a minute after an erasure is due', () => erasesWithinMinute(world));
});
