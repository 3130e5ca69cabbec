// A machine's part in a one-time backup: it sets files apart for one command at a time.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { BackupPart, KEPT_MS_MAX, type PartQuestion, SILENT_MS_MAX } from '../../../src/host/backup/part.ts';
import type { NodeFacts } from '../../../src/host/status/view.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

/** One node, whose folder has a journal, a file that grows, and what a backup leaves out. */
function machine(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'bm-part-'));
  t.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'global-1'));
  const files = { 'journal-0000000000000001.log': 'one', 'books-auth.bin': 'line', 'lock-1-2': '', 'log.jsonl': '{}' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, 'global-1', name), text);
  const clock = new VirtualClock();
  const part = new BackupPart({ folder, clock, facts: () => [{ name: 'global-1' } as NodeFacts] });
  part.start();
  const ask = (step: PartQuestion['step'], id = 'monday') => part.answer({ kind: 'backup', step, id });
  return { clock, ask, own: join(folder, 'global-1'), apart: join(folder, '.backup', 'global-1') };
}

test("a node's files stay set apart, whatever it writes or removes later", async (t) => {
  const { apart, ask, own } = machine(t);
  const cut = await ask('cut');
  assert.ok(cut?.kind === 'cut');
  const files = cut.files.map(({ path, bytes }) => `${path} ${bytes}`);
  assert.deepEqual(files, ['global-1/books-auth.bin 4', 'global-1/journal-0000000000000001.log 3']);
  writeFileSync(join(own, 'journal-0000000000000001.log'), 'two');
  rmSync(join(own, 'books-auth.bin'));
  const read = (name: string): string => readFileSync(join(apart, name), 'utf8');
  assert.deepEqual(['journal-0000000000000001.log', 'books-auth.bin'].map(read), ['one', 'line']);
  assert.equal((await ask('read'))?.kind, 'refused', 'no file is named');
  assert.equal((await ask('cut'))?.kind, 'cut');
  assert.equal(read('journal-0000000000000001.log'), 'two', 'a second try gets the present files');
  await ask('drop');
  assert.equal(existsSync(apart), false);
});

test('one backup is taken at a time, and one whose taker is gone is forgotten', async (t) => {
  const { apart, ask, clock } = machine(t);
  await ask('cut');
  assert.match(JSON.stringify(await ask('cut', 'tuesday')), /another backup is being taken/);
  clock.advance(KEPT_MS_MAX);
  assert.equal(existsSync(apart), false);
  assert.equal((await ask('cut', 'tuesday'))?.kind, 'cut');
});

test('a backup whose command is silent gives way to the next, and a slow one does not', async (t) => {
  const { ask, clock } = machine(t);
  await ask('cut');
  for (let passedMs = 0; passedMs < 2 * KEPT_MS_MAX; passedMs += SILENT_MS_MAX - 1) {
    clock.advance(SILENT_MS_MAX - 1);
    assert.match(JSON.stringify(await ask('cut', 'tuesday')), /"isBusy":true/);
    assert.equal((await ask('keep'))?.kind, 'kept');
  }
  clock.advance(SILENT_MS_MAX);
  assert.equal((await ask('cut', 'tuesday'))?.kind, 'cut');
  assert.equal((await ask('keep'))?.kind, 'refused');
});
