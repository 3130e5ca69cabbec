// The checks of the whole tree, as tests: linter, formatter, documents.
//
// `npm test -- --checks` runs these and the type checks.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import test from 'node:test';
import { FOLDER_ORDER, MAY_IMPORT } from '../oxlint.config.ts';
import { stockFeatures } from '../src/presets/registry.ts';
import { checkDocs } from '../tools/check-docs.ts';
import { changedCodeFiles, NO_HISTORY, runFormatter } from '../tools/format.ts';
import { referencePages } from '../tools/reference.ts';
import { commandsPage } from '../tools/reference/commands.ts';
import { withoutComment } from '../tools/reference/exports.ts';
import { readTree } from '../tools/tree.ts';
import { runTool } from './support/run-tool.ts';

const root = join(import.meta.dirname, '..');
/** A newcomer reads a room's core before any subject, so it has to stay small. */
const CORE_LINES_MAX = 6_500;

test('the linter finds nothing', () => {
  const { status, stdout, stderr } = runTool('oxlint/bin/oxlint', []);
  assert.equal(status, 0, stdout + stderr);
});

test('every new or changed file is formatted: `npm run format` does it', (context) => {
  const files = changedCodeFiles();
  if (files === undefined) return context.skip(NO_HISTORY);
  const { isOk, output } = runFormatter('--list-different', files);
  assert.ok(isOk, output);
});

test('the documents point at what exists and tell what operators meet', () => {
  const lines = checkDocs(readTree(root)).map(({ path, line, text }) => `${path}:${line} ${text}`);
  assert.deepEqual(lines, []);
});

test('reference pages are what the sources say: `npm run reference` writes them', () => {
  const pages = referencePages();
  assert.deepEqual(
    [...pages].filter(([path, text]) => readFileSync(join(root, path), 'utf8') !== text).map(([path]) => path),
    [],
  );
  assert.deepEqual(withoutComment(pages.get('docs/reference/feature-api.md') ?? ''), [], 'exports without a comment');
});

test('the page of commands is the same in a folder with a long path', (context) => {
  const [here, usual] = [process.cwd(), commandsPage()];
  const far = mkdtempSync(join(tmpdir(), 'a-long-name-'.repeat(8)));
  context.after(() => {
    process.chdir(here);
    rmSync(far, { recursive: true });
  });
  process.chdir(far);
  assert.equal(commandsPage(), usual);
});

test('every folder of src is a room of the linter, and imports only rooms that come before it', () => {
  const rooms = Object.keys(MAY_IMPORT);
  const folders = readdirSync(join(root, 'src'), { withFileTypes: true }).filter((each) => each.isDirectory());
  assert.deepEqual(folders.map(({ name }) => name).sort(), rooms.toSorted());
  const upwards = rooms.flatMap((room, at) =>
    (MAY_IMPORT[room] ?? []).filter((other) => !rooms.slice(0, at).includes(other)).map((other) => `${room} ${other}`),
  );
  assert.deepEqual(upwards, []);
});

for (const [room, order] of Object.entries(FOLDER_ORDER)) {
  test(`every folder of src/${room} has a place in the linter's order`, () => {
    const top = join(root, 'src', room);
    const folders = readdirSync(top, { recursive: true, withFileTypes: true }).filter((each) => each.isDirectory());
    const paths = folders.map(({ parentPath, name }) => relative(top, join(parentPath, name)));
    assert.deepEqual(paths.sort(), order.toSorted());
  });

  test(`ARCHITECTURE.md lists the folders of src/${room} in the linter's order`, () => {
    const [, section = ''] = readFileSync(join(root, 'ARCHITECTURE.md'), 'utf8').split(`### Folders of \`${room}\``);
    const [table = ''] = section.split('\n#');
    const cells = Array.from(table.matchAll(/^\|([^|]*)/gm), ([, cell = '']) => cell).join('');
    assert.deepEqual(
      Array.from(cells.matchAll(/`(.+?)`/g), ([, folder]) => folder),
      order,
    );
  });

  test(`the core of src/${room} has at most ${CORE_LINES_MAX} lines`, () => {
    const core = join(root, 'src', room, 'core');
    const texts = readdirSync(core).map((name) => readFileSync(join(core, name), 'utf8'));
    const lines = texts.join('').split('\n').length - 1;
    assert.ok(lines <= CORE_LINES_MAX, `It has ${lines} lines. Move a file to the subject that uses it.`);
  });
}

/** Returns the code lines of a room, each with its file in front. */
function codeIn(room: string): readonly string[] {
  const files = readdirSync(join(root, 'src', room), { recursive: true, encoding: 'utf8' });
  return files
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) =>
      readFileSync(join(root, 'src', room, file), 'utf8')
        .split('\n')
        .filter((line) => !/^\s*(\/\/|\/?\*)/.test(line))
        .map((line) => `${room}/${file}: ${line.trim()}`),
    );
}

test('no text in the engine or its services names a feature that a world can do without', () => {
  const files = ['stock', 'demo'].flatMap((room) => readdirSync(join(root, 'src', room)));
  const names = stockFeatures.map(({ name }) => name).filter((name) => files.includes(`${name}.ts`));
  assert.ok(names.includes('chat') && names.includes('wilds'));
  // `land` alone is also the ground that a region's players stand on.
  const naming = new RegExp(`['"\`](?!land')(${names.join('|')})['"\`.]|['"].* (${names.join('|')})\\.\\w.*['"]`);
  const lines = ['world', 'authoring', 'services'].flatMap(codeIn);
  // The released `seedTopology` must return what it returned.
  const released = "services/topology/topology.ts: features: ['chat', 'crafting'],";
  assert.deepEqual(
    lines.filter((line) => naming.test(line) && line !== released),
    [],
  );
});

test('the cores of world and authoring have no code for zones, homes or shards', () => {
  // `feature.ts` and `table.ts` have released fields, and `revision.ts` only names behaviours.
  const released = /^(?:world\/core\/(?:feature|revision)|authoring\/core\/table)\.ts/;
  const lines = ['world/core', 'authoring/core'].flatMap(codeIn).filter((line) => !released.test(line));
  const naming = lines.filter((line) => /zon(e|ing)|homes|shards/i.test(line));
  assert.deepEqual(naming, []);
});

/** One fault each, and the rule that finds it. */
const faults: readonly (readonly [path: string, code: string, rule: string])[] = [
  ['src/base/a.ts', "export type * from '../wire/x.ts';", 'no-restricted-imports'],
  ['src/stock/b.ts', "export * from '../runtime/turn.ts';", 'no-restricted-imports'],
  ['src/world/features/n.ts', "import '../../authoring/index.ts';", 'no-restricted-imports'],
  ['src/world/o.ts', "export type * from '../system/trade.ts';", 'no-restricted-imports'],
  ['src/world/core/a.ts', "export type * from '../zones/zone-log.ts';", 'no-restricted-imports'],
  ['src/world/tables/a.ts', "export type * from '../core/feature.ts';", 'no-restricted-imports'],
  ['src/world/homes/a.ts', "import '../group-machine.ts';", 'no-restricted-imports'],
  ['src/authoring/p.ts', "import '../system/holdings.ts';", 'no-restricted-imports'],
  ['src/authoring/core/a.ts', "export type * from '../layers/layer-api.ts';", 'no-restricted-imports'],
  ['src/authoring/effects/a.ts', "import '../part-kinds.ts';", 'no-restricted-imports'],
  ['src/authoring/region-goods/a.ts', "import './hub/goods-feature.ts';", 'no-restricted-imports'],
  ['src/system/q.ts', "import '../stock/guilds.ts';", 'no-restricted-imports'],
  ['src/stock/r.ts', "import '../demo/wilds.ts';", 'no-restricted-imports'],
  ['src/demo/s.ts', "import '../services/node.ts';", 'no-restricted-imports'],
  ['src/services/t.ts', "import '../demo/wilds.ts';", 'no-restricted-imports'],
  ['src/services/u.ts', "import '../presets/registry.ts';", 'no-restricted-imports'],
  ['src/services/links/a.ts', "export type * from '../gateway/profiles.ts';", 'no-restricted-imports'],
  ['src/services/core/a.ts', "export type * from '../links/node-links.ts';", 'no-restricted-imports'],
  ['src/services/calls/a.ts', "import '../core/timers.ts';", 'no-restricted-imports'],
  ['src/services/groups/a.ts', "export type * from '../node-probe.ts';", 'no-restricted-imports'],
  ['src/services/gateway/b.ts', "import '../../demo/wilds.ts';", 'no-restricted-imports'],
  ['src/presets/v.ts', "export type * from '../client/client.ts';", 'no-restricted-imports'],
  ['src/client/w.ts', "import { a } from '../presets/stock-offer.ts';\na();", 'no-restricted-imports'],
  ['src/client/x.ts', "export type * from '../stock/chat.ts';", 'no-restricted-imports'],
  ['src/codegen/y.ts', "import '../host/core/lines.ts';", 'no-restricted-imports'],
  ['src/system/z.ts', 'export const now = Date.now();', 'no-restricted-globals'],
  ['src/stock/z.ts', 'export const some = Math.random();', 'no-restricted-properties'],
  ['src/demo/z.ts', 'setTimeout(() => 1, 1);', 'no-restricted-globals'],
  ['src/presets/z.ts', '(async () => 2)();', 'no-async-await'],
  ['src/protocols/raft/c.ts', "import '../primary/log.ts';", 'no-restricted-imports'],
  ['src/adapters/node/d.ts', "import '../../runtime/turn.ts';", 'no-restricted-imports'],
  ['src/host/e.ts', "import 'node:fs';", 'no-restricted-imports'],
  ['src/host/status/a.ts', "export type * from '../page/open-page.ts';", 'no-restricted-imports'],
  ['src/host/code/b.ts', "import '../machines/machines.ts';", 'no-restricted-imports'],
  ['src/host/publish/publishing.ts', "import '../staff/calls.ts';", 'no-restricted-imports'],
  ['src/host/staff/gift/c.ts', "import '../undo/cause.ts';", 'no-restricted-imports'],
  ['src/host/core/a.ts', "import '../status/view.ts';", 'no-restricted-imports'],
  ['src/host/core/b.ts', "await import('../status/view.ts');", 'no-restricted-imports'],
  ['src/host/core/c.ts', "import '../../host/status/view.ts';", 'no-restricted-imports'],
  ['src/host/node/a.ts', "import '../run-node.ts';", 'no-restricted-imports'],
  ['src/host/staff/a.ts', "import './gift/send-gift.ts';", 'no-restricted-imports'],
  ['src/host/staff/rows/a.ts', "import '../../run.ts';", 'no-restricted-imports'],
  ['src/host/backup/a.ts', "import '../staff/rows/past-table.ts';", 'no-restricted-imports'],
  ['src/host/page/d.ts', "import 'node:fs';", 'no-restricted-imports'],
  ['src/dashboard/m.ts', "import 'node:fs';\nimport 'preact';", 'no-restricted-imports'],
  ['src/crowd/f.ts', "import '../index.ts';", 'no-restricted-imports'],
  ['src/world/g.ts', 'export const now = Date.now();', 'no-restricted-globals'],
  ['src/services/h.ts', 'setTimeout(() => 1, 1);', 'no-restricted-globals'],
  ['src/base/i.ts', 'export const one = Math.sin(1);', 'no-restricted-properties'],
  ['src/wire/j.ts', '(async () => 2)();', 'no-async-await'],
  ['src/runtime/k.ts', "import type { L } from './l.ts';\nexport type K = L;", 'no-cycle'],
  ['src/runtime/l.ts', "import type { K } from './k.ts';\nexport type L = K;", 'no-cycle'],
];
const allowed: Readonly<Record<string, string>> = {
  'src/adapters/node/clock.ts': "import 'node:fs';\nimport '../../runtime/ports.ts';\nDate.now();",
  'src/protocols/raft/log.ts': "import '../state-machine.ts';\nimport '../../base/a.ts';",
  'src/demo/wilds.ts': "import '../authoring/index.ts';\nimport '../stock/rewards.ts';",
  'src/client/stock-world.ts': "import type { A } from '../presets/stock-offer.ts';\nexport type B = A;",
  'src/host/staff/undo/cause.ts':
    "import '../../status/view.ts';\nimport '../../core/lines.ts';\nimport '../calls.ts';",
  'src/host/staff/confirm/confirm.ts': "import '../undo/saved-plans.ts';\nimport '../../../services/node.ts';",
  'src/host/run.ts': "import './node/node-start.ts';\nimport './operator.ts';",
  'src/services/node.ts': "import '../system/accounts.ts';\n(async () => 1)();",
};

test('the linter finds imports against the architecture, and what differs from run to run', (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-lint-'));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  copyFileSync(join(root, 'oxlint.config.ts'), join(folder, 'oxlint.config.ts'));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  for (const [path, code] of [...faults, ...Object.entries(allowed)]) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), `${code}\n`);
  }
  const { diagnostics }: { diagnostics: { filename: string; code: string }[] } = JSON.parse(
    runTool('oxlint/bin/oxlint', ['--format=json'], folder).stdout,
  );
  const found = diagnostics.map(({ filename, code }) => `${filename} ${code.replace(/.*\(|\)/g, '')}`);
  assert.deepEqual(found.sort(), faults.map(([path, , rule]) => `${path} ${rule}`).sort());
});
