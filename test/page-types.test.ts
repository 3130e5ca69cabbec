// The type checks of the code that runs in a browser.
import test from 'node:test';
import { checkTypes } from './support/run-tool.ts';

for (const project of [
  'src/dashboard',
  'src/console',
  'src/viewer',
  'examples/quest/page',
  'examples/homestead/page',
  'examples/three/page',
])
  test(`every file type-checks in ${project}`, () => checkTypes(project));
