// The check of the documents against trees with one planted fault each.
import assert from 'node:assert/strict';
import test from 'node:test';
import { checkDocs } from '../../tools/check-docs.ts';

function found(files: Readonly<Record<string, string>>): string {
  return checkDocs(new Map(Object.entries(files)))
    .map(({ path, line, text }) => `${path}:${line} ${text}`)
    .join('\n');
}

test('a document that points at nothing is found, by link and by path', () => {
  const text = found({
    'docs/start.md':
      '# A b!\n[b](missing.md)\n`src/gone.ts`\n`src/*.ts` `other/gone.ts`\n```\n[c](gone.md)\n```\n[d](#a-b) [e](start.md#c)\n',
  });
  assert.match(text, /^docs\/start\.md:2 links to missing\.md/m);
  assert.match(text, /^docs\/start\.md:3 names src\/gone\.ts/m);
  assert.match(text, /^docs\/start\.md:8 links to start\.md#c/m);
  assert.equal(text.split('\n').length, 3);
});

test('a comment that names a file which is gone is found', () => {
  const comments = '// `land-plot.ts`, `world/land-plot`, `/v1/ws`.\n// `gone.ts`, `world/gone`.\n';
  const text = found({ 'src/world/land-plot.ts': comments });
  assert.match(text, /^src.world.land-plot.ts:2 names gone, .*\n.*:2 names world.gone, [^\n]*$/);
});

test('what a node tells operators and no document explains is found', () => {
  const code =
    `function note(o: Told): void {\n  o.log('warn', 'gone-astray', {});\n` +
    `  o.name('bluemarble_lag_entries');\n}\n`;
  const file = { 'src/runtime/land-plot.ts': code };
  const text = found(file);
  assert.match(text, /^src\/runtime\/land-plot\.ts:2 tells operators of gone-astray, /m);
  assert.match(text, /^src\/runtime\/land-plot\.ts:3 tells operators of lag_entries, /m);
  assert.equal(found({ ...file, 'docs/operating.md': '| `gone-astray`, `lag_entries` |\n' }), '');
});

test('a listing that differs from its example is found', () => {
  const page = 'words\n```ts\n// waves.ts\nexport const one = 1;\n```\n';
  const stale = found({ 'docs/build/waves.md': page, 'examples/waves.ts': '// A counter.\nexport const one = 2;\n' });
  assert.match(stale, /^docs\/build\/waves\.md:2 lists a waves\.ts that differs /);
  assert.equal(
    found({ 'docs/build/waves.md': page, 'examples/waves.ts': '// A counter.\nexport const one = 1;\n' }),
    '',
  );
});

test('what would install this package by its name is found, and archives and git addresses are not', () => {
  const name = 'bluemarble';
  const faults = [
    `npm install ${name}`,
    `npm i -g ${name}@latest`,
    `npm create ${name} my-game`,
    `npx --yes ${name} new my-game`,
    `"${name}": "^0.1.0"`,
  ];
  for (const line of faults)
    assert.match(found({ 'deploy/start.sh': `cd game\n${line}\n` }), /^deploy\/start\.sh:2 installs /, line);
  const right = [
    'npm install ./bluemarble-0.1.0.tgz',
    'npm install ../bluemarble/bluemarble-0.1.0.tgz',
    'npx bluemarble status',
    '"bluemarble": "file:bluemarble-0.1.0.tgz"',
  ];
  assert.equal(found({ 'deploy/start.sh': right.join('\n') }), '');
});

test('a sentence that begins with "Who" is found, and a question is not', () => {
  assert.match(
    found({ 'docs/start.md': 'Players wait. Who is alone gets no frames.\n' }),
    /^docs\/start\.md:1 has a sentence that begins with "Who"/,
  );
  assert.equal(found({ 'docs/start.md': 'A player who is alone gets no frames. Who decides that?\n' }), '');
});
