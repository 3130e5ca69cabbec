// The page of exports says which names a program can import as values. test/checks.test.ts compares its text.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { ENTRIES, exportsPage } from '../../tools/reference/exports.ts';

const ROOT = join(import.meta.dirname, '../..');
const SECTIONS = exportsPage(ROOT).split('\n## ');

for (const { name, file } of ENTRIES) {
  test(`the page lists exactly the values of ${name} as classes, functions and constants`, async () => {
    const section = SECTIONS.find((each) => each.startsWith(`${name}\n`)) ?? assert.fail('no section');
    const listed = section.match(/(?<=^\| `)\w+(?=` \| (?:class|function|const) )/gm) ?? [];
    const values: object = await import(join(ROOT, file));
    assert.deepEqual(listed.toSorted(), Object.keys(values).toSorted());
  });
}
