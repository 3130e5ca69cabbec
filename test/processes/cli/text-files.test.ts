// Each kind of file that an operator gives to a command is read as Windows and spreadsheets save it.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { readLines } from '../../../src/adapters/node/files/drill-files.ts';
import { readJson, readTopologyFile } from '../../../src/adapters/node/files/process-files.ts';
import { readTextFile } from '../../../src/adapters/node/files/text-files.ts';
import { readPem } from '../../../src/adapters/node/keys/tls-files.ts';
import { erasedIn } from '../../../src/host/staff/erasure-list.ts';

const folder = mkdtempSync(join(tmpdir(), 'bluemarble-text-'));
after(() => rmSync(folder, { recursive: true }));

function saved(bytes: Uint8Array): string {
  writeFileSync(join(folder, 'file'), bytes);
  return join(folder, 'file');
}

const ENCODINGS: Readonly<Record<string, (text: string) => Buffer>> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-8 with a mark': (text) => Buffer.from(`\ufeff${text}`),
  'UTF-16 with a mark': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'big-endian UTF-16': (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
};

for (const [name, encode] of Object.entries(ENCODINGS)) {
  test(`lists, topologies, histories, erasures and certificates may be in ${name}`, () => {
    const text = '{"world":\r\n"Šárka"}\r\n';
    const file = saved(encode(text));
    assert.equal(readTextFile(file), text);
    assert.deepEqual(readTopologyFile(file), { world: 'Šárka' });
    assert.deepEqual(
      [...readLines(file, 100)].flatMap(({ lines }) => lines),
      ['{"world":\r', '"Šárka"}\r'],
    );
    assert.deepEqual(erasedIn(saved(encode('[{"player":7,"by":"Zoë"},{"player":8,"state":"waiting"}]\r\n'))), [7]);
    saved(encode('-----BEGIN'));
    assert.equal(readPem({ certificate: file, key: file })?.key, '-----BEGIN');
  });
}

test('a history in UTF-16 keeps a character that lies across two blocks', () => {
  const line = `${'a'.repeat(2 ** 19 - 2)}🎁`;
  const file = saved(Buffer.from(`\ufeff${line}\nend`, 'utf16le'));
  assert.deepEqual(
    [...readLines(file, 2 ** 21)].flatMap(({ lines }) => lines),
    [line, 'end'],
  );
});

test('a code page, or UTF-16 without a mark, is refused with the line, the cause and the fix', () => {
  for (const [encoding, message] of [
    ['latin1', /line 2: a character isn't valid UTF-8, so save it as .*"CSV UTF-8"/],
    ['utf16le', /line 1: .* UTF-16 without a byte order mark, so save it as UTF-8/],
  ] as const) {
    const file = saved(Buffer.from(`{"world":\r\n"${encoding === 'latin1' ? 'Zoë' : 'Zoe'}"}`, encoding));
    for (const read of [readTextFile, readTopologyFile, () => [...readLines(file, 100)]])
      assert.throws(() => read(file), message);
  }
});

test('a wrong byte in a later block of a history has its line', () => {
  const start = Buffer.from(`one\n${'a'.repeat(2 ** 20 - 5)}ë\nthree\n`);
  const file = saved(Buffer.concat([start, Buffer.from('Zoë\n', 'latin1')]));
  assert.throws(() => [...readLines(file, 2 ** 21)], /line 4: /);
});

test('a workbook, mixed encodings and a folder are refused with the fix', () => {
  assert.throws(() => readTextFile(saved(Buffer.from('PK\x03\x04\x14\0'))), /workbook.*CSV UTF-8/);
  const mixed = Buffer.concat([Buffer.from('Zoë\n'), Buffer.from('Zoë\n', 'latin1')]);
  assert.throws(() => readTextFile(saved(mixed)), /line 2: .* save it as UTF-8/);
  assert.throws(() => readTextFile(folder), /Name a file/);
  assert.equal(readTextFile(join(folder, 'none')), undefined);
});

test('a list of erasures that is cut off, or has a wrong entry, is refused with the place', () => {
  assert.match(String(erasedIn(saved(Buffer.from('[{"player":7},\n{"pla')))), /line 2/);
  assert.match(String(erasedIn(saved(Buffer.from('[{"player":7},null]')))), /^Entry 2 /);
});

test("a wrong byte in one of the world's own files is still damage", () => {
  saved(Buffer.from('{"world":"Zoë"}', 'latin1'));
  assert.equal(readJson(folder, 'file').kind, 'unreadable');
});
