'use strict';
// The first thing that every npm script runs: sets the tree up, then starts the program.
//
// `npm start`, `npm test` and `bin/bluemarble.js` (in a clone) call it. It needs no package, and its
// syntax stays old, so that an old Node is refused in a sentence. Nothing is asked; what can't be
// done ends in one sentence that says what to do, and exit code 2. All of its own lines go to standard
// error, so that `--json` on standard output stays clean.
const childProcess = require('child_process');
const crypto = require('crypto');
const fs = require('fs');
const path = require('path');
const url = require('url');
const finder = require('../bin/find-node.cjs');
const newNode = require('../bin/new-node.cjs');

const ROOT = path.dirname(__dirname);
const NODE_FLAGS = ['--conditions=bm-source'];
/** Node keeps stripped and compiled sources here, so that a process of the world starts small and soon. */
const COMPILED = path.join(ROOT, 'node_modules', '.cache', 'compiled');
/** Importing these loads all that the processes of a world are made of. */
const ENTRIES = ['src/cli/node.ts', 'src/host/up.ts', 'src/crowd/crowd.ts'];
/** What is built out of the sources: by which tool, what shows that it is there, and what goes into it. */
const PAGE = {
  tool: 'tools/build-page.ts',
  built: 'dist/dashboard/main.js',
  sources: [
    'src/dashboard',
    'src/console',
    'src/viewer',
    'src/forms',
    'src/client',
    'src/wire',
    'src/base',
    'package-lock.json',
  ],
};
const PROGRAM = {
  tool: 'tools/build-program.ts',
  built: 'dist/cli/main.js',
  sources: ['src', 'package.json', 'package-lock.json'],
};
/** `npm start` creates a new world from this file, unless `--world` names another. */
const DEMO = path.join(ROOT, 'examples', 'demo.ts');
/** These test the sources themselves, and need what no bundle has. */
const DRILLS = ['chaos', 'sim'];
/** Where npm clones a repository that somebody installs from, to pack it and remove it. */
const CLONE_OF_NPM = /[\\/]_cacache[\\/]tmp[\\/]git-clone/;
const USAGE = 'use it as: launch.cjs start [options] | command [words] | test [options] | run FILE [arguments]';
/** Each folder's files with their sizes and times, as they were when this process first looked. */
const stamps = new Map();

/** Prepares the tree and runs the verb; this process then ends as the one it started ends. */
function launch(words) {
  if (words[0] === 'prepare' && isPreparedLater()) return;
  try {
    const target = targetOf(words);
    const node = finder.ownNode();
    installWhenNeeded();
    linkCommand();
    if (!build(PAGE, node)) finder.say('the dashboard and the console could not be built; all else works.');
    if (target.isBuilt && build(PROGRAM, node)) {
      newNode.runProgram(node, path.join(ROOT, PROGRAM.built), target.words, COMPILED);
      return;
    }
    compileWhenNew(node);
    newNode.runUntilItEnds(node, NODE_FLAGS.concat(path.resolve(ROOT, target.file), target.words), environment());
  } catch (error) {
    if (!(error instanceof SetUpError)) throw error;
    finder.stop(error.message);
  }
}

class SetUpError extends Error {}

/** The command line runs as it is built, which starts faster; all else as its source. */
function targetOf(words) {
  const rest = words.slice(1);
  const main = 'src/cli/main.ts';
  if (words[0] === 'start') return { file: main, words: ['up', '--default-world', DEMO].concat(rest), isBuilt: true };
  const name = rest[0] === 'fault' ? rest[1] : '';
  if (words[0] === 'command') return { file: main, words: rest, isBuilt: DRILLS.indexOf(name) === -1 };
  if (words[0] === 'test') return { file: 'tools/test.ts', words: rest, isBuilt: false };
  if (words[0] === 'prepare') {
    return { file: 'tools/build.ts', words: CLONE_OF_NPM.test(ROOT) ? ['--as-published'] : [], isBuilt: false };
  }
  if (words[0] === 'run' && rest.length > 0) return { file: rest[0], words: rest.slice(1), isBuilt: false };
  throw new SetUpError(USAGE);
}

/**
 * npm prepares a package after `npm ci`, and before the first `npx bluemarble`. In a clone both are in vain: whatever
 * starts the program builds what it needs. `npm pack`, and an install from this folder or from git, need it built.
 * pnpm's `npm install` in its clone looks like a contributor's. It then runs the script `prepack`, which builds.
 */
function isPreparedLater() {
  const isByHand = /^run/.test(process.env.npm_command || 'run') || process.env.npm_lifecycle_event === 'prepack';
  return !isByHand && process.env.npm_config_local_prefix === ROOT && !CLONE_OF_NPM.test(ROOT);
}

function installWhenNeeded() {
  const reason = whyInstall();
  if (reason === undefined) return;
  finder.say('installing the locked dependencies with `npm ci`, because ' + reason + '.');
  const hindrance = finder.runNpm(['ci', '--include=dev', '--include=optional'], ROOT);
  if (hindrance !== undefined) throw new SetUpError('npm could not install the dependencies: ' + hindrance);
}

/**
 * What npm itself recorded in node_modules, against the lock file. So an install by hand counts as well
 * as ours. Optional packages may be absent: they are those of other platforms.
 */
function whyInstall() {
  const locked = packagesIn(path.join(ROOT, 'package-lock.json'));
  if (locked === undefined) {
    throw new SetUpError('package-lock.json is missing or damaged: restore it from the repository.');
  }
  const installed = packagesIn(path.join(ROOT, 'node_modules', '.package-lock.json'));
  if (installed === undefined) return 'node_modules is missing or incomplete';
  const different = Object.keys(locked).find(function (name) {
    if (name === '') return false;
    if (installed[name] === undefined) return !locked[name].optional;
    return installed[name].version !== locked[name].version;
  });
  return different && different + ' is not the version that package-lock.json names';
}

function packagesIn(file) {
  try {
    return JSON.parse(fs.readFileSync(file, 'utf8')).packages;
  } catch (error) {
    // Absent or half written: the caller says what follows from that.
    return undefined;
  }
}

/** Makes `npx bluemarble` find this clone. On Windows, `npm run bluemarble --` is the way. */
function linkCommand() {
  if (process.platform === 'win32') return;
  const link = path.join(ROOT, 'node_modules', '.bin', 'bluemarble');
  try {
    fs.symlinkSync('../../bin/bluemarble.js', link);
  } catch (error) {
    if (error.code === 'EEXIST') return;
    finder.say('could not create ' + link + ' (' + error.code + '), so `npx bluemarble` will not work here.');
  }
}

/** Once per install: without it the first world would start slowly and keep the compiler in memory. */
function compileWhenNew(node) {
  if (fs.existsSync(COMPILED)) return;
  finder.say('compiling the sources for the first start.');
  const imports = ENTRIES.map(function (file) {
    return 'import ' + JSON.stringify(url.pathToFileURL(path.join(ROOT, file)).href) + ';';
  });
  const words = NODE_FLAGS.concat('--input-type=module', '--eval', imports.join(''));
  // If this fails, the start that follows says why better than anything here could.
  childProcess.spawnSync(node, words, { env: environment(), stdio: 'ignore' });
}

/** Builds what is not there, or was built of other sources: a few milliseconds where nothing has changed. */
function build(target, node) {
  const tool = path.join(ROOT, target.tool);
  if (!fs.existsSync(tool)) return target === PAGE;
  const built = path.join(ROOT, target.built);
  const note = path.join(path.dirname(built), 'built-of');
  const now = sourcesNow(target.sources.concat(target.tool));
  if (fs.existsSync(built) && readText(note) === now) return true;
  const words = NODE_FLAGS.concat(tool);
  const result = childProcess.spawnSync(node, words, { env: environment(), stdio: ['ignore', 2, 2] });
  if (result.status !== 0) return false;
  // An edit since then is not in what was built, and not in this note.
  fs.writeFileSync(note, now);
  return true;
}

/** Changes with every file that is written, added, removed or put back. */
function sourcesNow(places) {
  return crypto.createHash('sha256').update(places.map(stampOf).join('')).digest('hex');
}

/** Every command pays for this, so it reads a folder only once for the page and the program. */
function stampOf(place) {
  if (stamps.has(place)) return stamps.get(place);
  const file = ROOT + '/' + place;
  const stats = fs.statSync(file);
  if (!stats.isDirectory()) return place + '\n' + stats.size + '\n' + stats.mtimeMs + '\n';
  const inside = fs.readdirSync(file).sort();
  stamps.set(place, inside.map((name) => stampOf(place + '/' + name)).join(''));
  return stamps.get(place);
}

function readText(file) {
  try {
    return fs.readFileSync(file, 'utf8');
  } catch (error) {
    return undefined;
  }
}

function environment() {
  return Object.assign({}, process.env, { NODE_COMPILE_CACHE: COMPILED });
}

/** For tests that run the program; whether it is what the sources say. */
function buildProgram() {
  stamps.clear();
  return build(PROGRAM, process.execPath);
}

module.exports = { launch: launch, buildProgram: buildProgram };
if (require.main === module) launch(process.argv.slice(2));
