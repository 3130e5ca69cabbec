// Files of the audit log after an erasure: without the player's texts, with all lines and moves.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { forgetErased, hasErasures } from '../../../src/adapters/node/audit/audit-log-erasures.ts';
import { auditFileOf } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { openAuditLog, readAuditLog } from '../../../src/adapters/node/audit/audit-log-file.ts';
import type { AuditLine } from '../../../src/wire/staff/audit-log.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { eraseInLog } from '../../../src/services/erasures/erase-in-log.ts';
import { EDIT_ROWS, editRows, ERASED } from '../../../src/wire/personal.ts';
import { ChangingLog } from '../../support/changing-log.ts';
import { NOWHERE } from '../../support/entry-context.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { erase, played, texts } from '../../support/writing-players.ts';

const DAY_MS = 86_400_000;

test('older files of the audit log forget what an erased player wrote, and keep each move', async (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-forgetting-'));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  const wrote = openAuditLog(folder, 'economy', (cause) => assert.fail(String(cause)));
  let last = 0;
  const write = (line: AuditLine): void => {
    last = line.order;
    wrote(line);
  };
  const group = played((features) => createVersionedMachine(onlyThese(features), NOWHERE, undefined, write).machine);
  const linesHere = (): readonly AuditLine[] => [...readAuditLog(folder)].map(({ line }) => line);
  const written = (): Promise<unknown> => waitUntil('the lines are written', () => linesHere().at(-1)?.order === last);
  const saved = (): string =>
    readdirSync(folder)
      .map((name) => readFileSync(join(folder, name), 'latin1'))
      .join('')
      .toLowerCase();
  const kept = (who: 'ada' | 'bob', all: string): readonly string[] =>
    [...texts(who), `login-of-${who}`, `guild of ${who}`].filter((text) => all.includes(text));

  group.ask(1, 'names.claim', { name: 'Ada-as-before' });
  await erase(group, 1);
  await written();
  assert.equal(hasErasures(folder), false, 'the file is still written');
  group.timeMs += DAY_MS;
  group.serve('accounts.register', { name: 'login-of-eve', credential: new Uint8Array(1), nonce: 'new' });
  await written();
  assert.equal(hasErasures(folder), true);
  const [before, linesBefore] = [saved(), linesHere()];
  assert.ok(kept('ada', before).length > 7, kept('ada', before).join());

  // A damaged older file is reported, and doesn't keep the texts in the sound one.
  const damaged = auditFileOf(folder, 'economy', 0);
  writeFileSync(damaged, Uint8Array.of(7, 0, 0, 0, 0x80, 0, 1, 2, 3, 4, 5));
  const rewritten: string[] = [];
  assert.throws(() => forgetErased(folder).forEach((file) => rewritten.push(file)), /is damaged/);
  assert.deepEqual([rewritten.length, hasErasures(folder)], [1, true]);
  rmSync(damaged);
  assert.deepEqual([...forgetErased(folder)], []);
  const after = saved();
  assert.deepEqual(kept('ada', after), []);
  assert.equal(after.includes('ada-as-before'), false);
  assert.deepEqual(kept('bob', after), kept('bob', before));
  const movesOf = (lines: readonly AuditLine[]): unknown =>
    lines.map(({ order, atMs, call, moves }) => [order, atMs, call, moves]);
  assert.deepEqual(movesOf(linesHere()), movesOf(linesBefore));
  assert.deepEqual(linesHere().at(-1), linesBefore.at(-1));
  assert.equal(hasErasures(folder), false);
  assert.deepEqual([...forgetErased(folder)], []);

  // 0.2.0 saved its progress without the list of files, so one more pass checks them all.
  const progress = join(folder, 'forgotten.json');
  writeFileSync(progress, readFileSync(progress, 'utf8').replace(/,"files":\[.*?\]/, ''));
  assert.equal(hasErasures(folder), true);
  assert.deepEqual([...forgetErased(folder)], []);
  assert.deepEqual([hasErasures(folder), saved()], [false, after]);
});

test('older files forget the texts of columns that a publish has renamed or hidden, and of deleted rows and those without players', async (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-forgetting-'));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  const [player, text] = [t.player.key, t.text(40)];
  const notes = table({ id: t.id, text: t.visibleText(40) });
  const walls = table({ host: player, last: text, all: t.list(text, 2) });
  const first = feature('linearizable', { mottos: table({ player, motto: text, story: text }), notes, walls }).commands(
    {
      sign: takes({ text }, ({ walls }, { text }) => {
        walls.put({ host: 9, last: text, all: [...(walls.get(9)?.all ?? []), text] });
      }),
      scrawl: takes({ text }, ({ walls }, { text }) => {
        walls.put({ host: 8, last: text, all: [...(walls.get(8)?.all ?? []), text] });
      }),
      wipe: ({ walls }) => void walls.delete(8),
      write({ mottos, notes, player }) {
        mottos.put({ player, motto: `motto of ${player}`, story: `story of ${player}` });
        notes.insert({ text: `note of ${player}` });
      },
    },
  );
  const log = new ChangingLog(world({ book: first }));
  for (const each of [1, 2]) log.ask(each, 'book.write');
  for (const each of [1, 2]) log.ask(each, 'book.scrawl', { text: `scrawl of ${each}` });
  log.ask(2, 'book.wipe');
  for (const each of [2, 1]) log.ask(each, 'book.sign', { text: `greeting of ${each}` });
  log.publish(
    world({
      book: feature('linearizable', { notes, walls, lines: table({ player, line: text.was('motto') }).was('mottos') }),
    }),
  );
  await eraseInLog(1, async (mode, body) => (mode === 'query' ? log.read(body) : log.write(body)), []);
  log.passWithoutEntry(DAY_MS);
  log.serve(EDIT_ROWS, editRows, [{ of: ERASED, key: 3, was: {}, set: {} }]);
  const wrote = openAuditLog(folder, 'economy', (cause) => assert.fail(String(cause)));
  for (const line of log.audited) wrote(line);
  const saved = (): string => JSON.stringify([...readAuditLog(folder)].map(({ line }) => line));
  await waitUntil('the file is full', () => hasErasures(folder) && saved().includes('"key":3'));
  assert.equal([...forgetErased(folder)].length, 1);
  assert.deepEqual(
    [...new Set(saved().match(/\w+ of \d/g))],
    ['motto of 2', 'story of 2', 'note of 2', 'scrawl of 2', 'greeting of 2'],
  );
});
