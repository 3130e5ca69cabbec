// The code that games bundle uses nothing that the manual's oldest browsers lack.
import assert from 'node:assert/strict';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { newerUses, OLDEST_BROWSERS } from '../../support/oldest-browsers.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const ROOT = join(import.meta.dirname, '../../..');

test('the client runs in the oldest browsers that the manual names', async () => {
  const manual = readFileSync(join(ROOT, 'docs/build/web.md'), 'utf8');
  for (const [name, version] of Object.entries(OLDEST_BROWSERS)) assert.ok(manual.includes(`${name} ${version}`), name);
  const find = (pattern: string): string[] => globSync(pattern, { cwd: ROOT }).map((file) => join(ROOT, file));
  assert.deepEqual(await newerUses(find('src/{client,react}/index.ts'), find('src/{base,wire,client}/**/*.ts')), []);
});

test('the check finds newer built-ins and syntax, also in an imported file, but not in dropped code', async (t) => {
  const folder = studioFolder(t);
  const uses = {
    canParse: "URL.canParse('')",
    withResolvers: 'Promise.withResolvers()',
    groupBy: 'Object.groupBy([], String)',
    union: 'new Set().union(new Set())',
    map: 'new Map().keys().map(String)',
    AbortSignal: 'AbortSignal.any([])',
    'newer syntax': '{ using held = null; }',
  };
  const lines = Object.values(uses).map((use, at) => `export const use${at} = () => ${use};`);
  writeFileSync(join(folder, 'uses.ts'), lines.join('\n'));
  writeFileSync(
    join(folder, 'half.ts'),
    'export const old = () => 1;\nexport const unused = () => Array.fromAsync([]);',
  );
  writeFileSync(join(folder, 'index.ts'), "export * from './uses.ts';\nexport { old } from './half.ts';");
  const found = (await newerUses([join(folder, 'index.ts')])).join('\n');
  for (const name of Object.keys(uses)) assert.match(found, new RegExp(`'${name}'|^${name}`, 'm'));
  assert.doesNotMatch(found, /fromAsync/);
});
