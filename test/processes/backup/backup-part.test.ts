// A machine's part in a backup, with real processes in place of its nodes: whoever dies meanwhile, they go on.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import {
  BackupPart,
  HOLD_MS_MAX,
  KEPT_MS_MAX,
  SILENT_MS_MAX,
  type PartAnswer,
  type PartQuestion,
} from '../../../src/host/backup/part.ts';
import type { NodeFacts } from '../../../src/host/status/view.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { waitUntil } from '../../support/wait-until.ts';

const skip = process.platform !== 'linux';

interface Machine {
  readonly clock: VirtualClock;
  /** Where the node's files are set apart. */
  readonly apart: string;
  /** Waits until the node stands still, or goes on. */
  until(state: 'still' | 'running'): Promise<true>;
  ask(step: PartQuestion['step'], id?: string): Promise<PartAnswer | undefined>;
}

/** One node, whose folder has a journal, a file that grows, and what a backup leaves out. */
function machine(t: TestContext): Machine {
  const folder = mkdtempSync(join(tmpdir(), 'bm-part-'));
  t.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'global-1'));
  const files = { 'journal-0000000000000001.log': 'one', 'books-auth.bin': 'line', 'lock-1-2': '', 'log.jsonl': '{}' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, 'global-1', name), text);
  const child = spawn('sleep', ['600']);
  t.after(() => child.kill('SIGKILL'));
  const facts = {
    name: 'global-1',
    condition: 'up',
    pid: child.pid,
    selfExits: 0,
    outsideEnds: 0,
    cause: undefined,
  } as NodeFacts;
  const clock = new VirtualClock();
  const part = new BackupPart({ folder, clock, facts: () => [facts] });
  part.start();
  const isStill = (): boolean => readFileSync(`/proc/${child.pid}/stat`, 'utf8').includes(') T ');
  return {
    clock,
    apart: join(folder, '.backup', 'global-1'),
    // A signal takes a moment.
    until: (state) => waitUntil(`it is ${state}`, () => isStill() === (state === 'still')),
    ask: (step, id = 'monday') => part.answer({ kind: 'backup', step, id }),
  };
}

test(
  'nodes stand still while their files are set apart, and what they write later is not in them',
  { skip },
  async (t) => {
    const { apart, ask, until } = machine(t);
    assert.deepEqual(await ask('hold'), { kind: 'held', nodes: ['global-1'] });
    await until('still');
    const cut = await ask('cut');
    assert.ok(cut?.kind === 'cut');
    const files = cut.files.map(({ path, bytes }) => `${path} ${bytes}`);
    assert.deepEqual(files, ['global-1/books-auth.bin 4', 'global-1/journal-0000000000000001.log 3']);
    assert.equal((await ask('release'))?.kind, 'released');
    await until('running');
    appendFileSync(join(apart, '..', '..', 'global-1', 'books-auth.bin'), 'more');
    assert.equal((await ask('read'))?.kind, 'refused', 'no file is named');
    assert.equal(cut.files[0]?.bytes, 4);
    await ask('drop');
    assert.equal(existsSync(apart), false);
  },
);

test(
  'nodes go on by themselves when whoever holds them is gone, and there is no backup of that',
  { skip },
  async (t) => {
    const { ask, clock, until } = machine(t);
    await ask('hold');
    await until('still');
    clock.advance(HOLD_MS_MAX);
    await until('running');
    assert.equal((await ask('cut'))?.kind, 'refused');
    assert.equal((await ask('release'))?.kind, 'refused');
  },
);

test('one backup is taken at a time, and one whose taker is gone is forgotten', { skip }, async (t) => {
  const { apart, ask, clock } = machine(t);
  await ask('hold');
  await ask('cut');
  assert.match(JSON.stringify(await ask('hold', 'tuesday')), /another backup is being taken/);
  await ask('release');
  assert.match(JSON.stringify(await ask('hold', 'tuesday')), /another backup is being taken/);
  clock.advance(KEPT_MS_MAX);
  assert.equal(existsSync(apart), false);
  assert.equal((await ask('hold', 'tuesday'))?.kind, 'held');
  await ask('release', 'tuesday');
});

test('a backup whose command is silent gives way to the next, and a slow one does not', { skip }, async (t) => {
  const { ask, clock } = machine(t);
  for (const step of ['hold', 'cut', 'release'] as const) await ask(step);
  for (let passedMs = 0; passedMs < 2 * KEPT_MS_MAX; passedMs += SILENT_MS_MAX - 1) {
    clock.advance(SILENT_MS_MAX - 1);
    assert.match(JSON.stringify(await ask('hold', 'tuesday')), /"isBusy":true/);
    assert.equal((await ask('keep'))?.kind, 'kept');
  }
  clock.advance(SILENT_MS_MAX);
  assert.equal((await ask('hold', 'tuesday'))?.kind, 'held');
  assert.equal((await ask('keep'))?.kind, 'refused');
  await ask('release', 'tuesday');
});
