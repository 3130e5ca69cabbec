#!/usr/bin/env node
// The `bluemarble` command: starts the command line on a Node that is new enough.
//
// A Debian server calls it on its own old Node: so old syntax and bare names of built-in modules only, and nothing of
// the product is imported before the version is known. In a clone the launcher runs the sources.
import { existsSync } from 'fs';
import { createRequire } from 'module';
import { fileURLToPath } from 'url';

const require = createRequire(import.meta.url);
const launcher = fileURLToPath(new URL('../tools/launch.cjs', import.meta.url));
const built = fileURLToPath(new URL('../dist/cli/main.js', import.meta.url));
const words = process.argv.slice(2);

if (existsSync(launcher)) {
  require(launcher).launch(['command'].concat(words));
} else {
  const finder = require('./find-node.cjs');
  if (!existsSync(built)) {
    finder.stop(
      'this was installed from git without being built, because npm ran no scripts: install it again with ' +
        '`--ignore-scripts=false`, or install the archive that `npm run pack` makes in a clone.',
    );
  }
  require('./new-node.cjs').runUntilItEnds(finder.findNode(), [built].concat(words), process.env);
}
