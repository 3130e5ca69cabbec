// A studio reads the manual in node_modules, where our sources are missing.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test from 'node:test';
import { deadLinks } from '../../../tools/links.ts';
import { stageSources } from '../../../tools/pack.ts';
import { readTree } from '../../../tools/tree.ts';
import { folderOf } from '../../support/real-world.ts';

test('no link is dead among the files that npm packs', (t) => {
  const stage = folderOf(t);
  stageSources(stage);
  const listing = execFileSync('npm', ['pack', '--dry-run', '--json'], { cwd: stage, encoding: 'utf8' });
  const packed = new Set(Array.from(listing.matchAll(/"path": "(.*)"/g), ([, path]) => path));
  const archive = new Map([...readTree(stage)].filter(([path]) => packed.has(path)));
  assert.match(archive.get('docs/README.md') ?? '', /\]\(learn\/project\.md\)/);
  assert.deepEqual(deadLinks(archive), []);
});
