import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteWriter } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import { integer, list, octets, text } from '../../../src/wire/schema.ts';
import { hashOf } from '../../../src/world/tables/hashed-index.ts';
import { createTable } from '../../../src/world/tables/of-tables.ts';
import { UndoLog } from '../../../src/world/tables/undo-log.ts';

const number = integer(0, Number.MAX_SAFE_INTEGER);
const columns = { id: number, name: text(1, 32), owner: number, secret: octets(8), marks: list(number, 4) };

function open(isPacked: boolean) {
  const undoLog = new UndoLog();
  const plan = {
    name: 'rows',
    columns,
    key: 'id',
    unique: ['name'],
    by: ['owner'],
    isFrozen: false,
    isPacked,
  } as const;
  return { undoLog, table: createTable(plan, undoLog) };
}

function namesWithOneHash(): readonly string[] {
  const seen = new Map<number, string>();
  for (let count = 0; ; count++) {
    const name = `é${Math.imul(count, 0x9e3779b1).toString(36)}`;
    const other = seen.get(hashOf(name));
    if (other !== undefined) return [other, name];
    seen.set(hashOf(name), name);
  }
}

test('a packed table answers, undoes and saves as a plain one does, even for names with the same hash', () => {
  const names = [...namesWithOneHash(), 'ann', 'bob'];
  const [plain, packed] = [false, true].map((isPacked) => {
    const random = new Random('packed rows');
    const { table, undoLog } = open(isPacked);
    return Array.from({ length: 3_000 }, () => {
      const [id, owner, step] = [random.integer(0, 4), random.integer(0, 1), random.integer(0, 3)];
      const name = names[random.integer(0, names.length - 1)] ?? '';
      const [holder] = table.by('name', name);
      if (step === 0) table.delete(id);
      else if (holder === undefined || holder.id === id) {
        table.put({ id, name, owner, secret: Uint8Array.of(0, 255, id), marks: [2 ** 50 + step] });
      }
      if (random.integer(0, 3) === 0) undoLog.undo();
      else undoLog.commit();
      const writer = new ByteWriter();
      table.save(writer);
      const counts = names.map((each) => table.count('name', each));
      return { holder, counts, owned: table.by('owner', owner), saved: writer.finish() };
    });
  });
  assert.ok(plain?.some(({ counts }) => counts[0] === 1 && counts[1] === 1));
  assert.deepEqual(packed, plain);
});

test('a packed table takes over the rows of a former one, and then holds what only its own columns allow', () => {
  for (const wasPacked of [false, true]) {
    const former = open(wasPacked);
    const ann = former.table.insert({ id: 1, name: 'ann', owner: 0, secret: Uint8Array.of(1), marks: [] });
    former.undoLog.commit();
    const plan = { ...former.table.plan, columns: { ...columns, name: text(1, 64) }, isPacked: true };
    const table = createTable(plan, new UndoLog());
    table.takeOver(former.table as never);
    const long = table.insert({ ...ann, id: 2, name: 'x'.repeat(64) });
    assert.deepEqual([...table.by('name', 'ann'), ...table.by('name', 'x'.repeat(64))], [ann, long]);
  }
});
