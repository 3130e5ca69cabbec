// `bluemarble feature types --gdscript` and `dev --types`: their files load in Godot, and work in a real world.
import assert from 'node:assert/strict';
import { globSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { INHERITED, isGlobalType, KEYWORDS } from '../../../src/codegen/gdscript/godot-names.ts';
import { gdscriptSource } from '../../../src/codegen/gdscript/world-script.ts';
import { readDescription } from '../../../src/codegen/read-description.ts';
import { describedIn } from '../../../src/host/types/description-source.ts';
import { awkwardDescription } from '../../support/awkward-description.ts';
import { devProject } from '../../support/dev-project.ts';
import { startGodot, withoutGodot } from '../../support/godot.ts';
import { editorWarnings } from '../../support/godot/editor-warnings.ts';
import { untilNight } from '../../support/nightly.ts';
import { sampleOf } from '../../support/sample.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const ECHO_WORLD = readFileSync(join(ROOT, 'test/support/studio/echo-world.ts'), 'utf8');
const EXAMPLES = globSync(['examples/*.ts', 'examples/*/world.ts'], { cwd: ROOT })
  .filter((path) => /^export default world\(/m.test(readFileSync(join(ROOT, path), 'utf8')))
  .sort();
/** The awkward world has a feature, a class or an enum with each of these names. */
const GAME_CLASSES = ['Shop', 'Pose', 'AllRow', 'AllThing', 'NodeTile', 'CountOutcome', 'CountRefusal', 'AllRowMood'];
/** A string of Godot can hold it, and it would end a literal, a comment or a line if it were written as it is. */
const TEXT = '"; \\ \'\'\' """ [url] # \n\tfunc\r\u2028\u202e %s {x} 🐉';

const scriptOf = (json: unknown, name: string): string => gdscriptSource(readDescription(json).features, name);

/** The awkward description, and a feature, call, field, word, push, table and layer for each name that Godot keeps. */
function awkwardScript(): string {
  const types = ['node', 'timer', 'input', 'signal', 'color', 'error', 'key', 'JSON', 'OS', 'array', 'node2D', 'pi'];
  const ours = ['owner', 'refusal', 'thing', 'from', 'of', 'watch-node', 'set-pose', 'awkward-world', 'shop'];
  const names = [
    ...KEYWORDS,
    ...INHERITED,
    ...types,
    ...ours,
    'range',
    'print',
    'min',
    '_init',
    'new',
    'get-feature',
    'pose',
    'all-value-words',
  ];
  const named = (each: unknown) => Object.fromEntries(names.map((name) => [name, each]));
  const [flag, text] = [{ kind: 'flag' }, { kind: 'text' }];
  const fields = { ...named(flag), words: { kind: 'word', words: names } };
  const object = { kind: 'object', fields };
  const free = { kind: 'object', fields: { [TEXT]: text }, defaults: { [TEXT]: TEXT } };
  const get = {
    guarantee: 'regional',
    calls: {
      ...named({ kind: 'query', isWatchable: true }),
      all: { kind: 'query', args: object, value: object, refusals: [...names, TEXT], isWatchable: true },
      free: { kind: 'command', value: free },
      audio: { kind: 'command', args: { kind: 'object', fields: { stream: free, server: fields.words } } },
    },
    pushes: { ...named({ kind: 'nothing' }), checkClient: { kind: 'nothing' } },
    tables: { ...named({ columns: {}, seen: [] }), all: { columns: fields, seen: names } },
    layers: { node: { columns: fields } },
    pose: object,
  };
  const features = { ...named({ guarantee: 'regional', calls: {} }), ...awkwardDescription.features, get };
  return scriptOf({ format: 1, features }, 'AwkwardWorld');
}

/** A game's script with one statement that uses the awkward world. */
const gameWith = (statement: string): string =>
  `extends Node\nfunc use(world: AwkwardWorld) -> void:\n\t${statement}\n`;

test('generated types in Godot', { skip: withoutGodot }, async (t) => {
  const mistakes = new Map([
    ['await world.forms.count("one")', /argument 1 should be "int" but is "String"/],
    ['await world.forms.count()', /Too few arguments/],
    ['await world.forms.mood(AwkwardWorld.Forms.AllRowMood.CALM)', /argument 1 should be ".*MoodArgs"/],
    ['var _title: String = (await world.forms.count(1)).value', /value of type int/],
    ['print(AwkwardWorld.Forms.CountRefusal.TOO_LOW)', /Cannot find member "TOO_LOW"/],
  ]);
  const files: Record<string, string> = {
    'awkward.gd': awkwardScript(),
    ...Object.fromEntries(GAME_CLASSES.map((name) => [`own_${name}.gd`, `class_name ${name}\nextends Node\n`])),
    'right.gd': gameWith('var _count: int = (await world.forms.count(1)).value'),
    ...Object.fromEntries([...mistakes.keys()].map((each, place) => [`wrong_${place}.gd`, gameWith(each)])),
  };
  const examples = sampleOf(EXAMPLES);
  for (const [place, path] of examples.entries())
    files[path.replace(/ts$/, 'gd')] = scriptOf(await describedIn(join(ROOT, path), path), `Example${place}`);
  const godot = await startGodot(t, { main: 'tests/types/read.gd', files });
  const ask = (what: string, given: unknown = null) => godot.ask({ do: what, given });

  await t.test('they load for awkward names, and for the example worlds', async () => {
    for (const path of ['awkward.gd', ...examples.map((each) => each.replace(/ts$/, 'gd'))])
      assert.equal(await ask('loads', path), true, path);
  });

  await t.test("the generator knows all of the engine's names", async () => {
    const { members, types } = (await ask('godot_names')) as { members: string[]; types: string[] };
    assert.ok(members.includes('get_class') && types.includes('Timer'));
    const unknown = types.filter((name) => !isGlobalType(name) && !KEYWORDS.has(name));
    assert.deepEqual([...members.filter((name) => !INHERITED.has(name)), ...unknown], []);
  });

  await t.test('a missing or mistyped field reads as empty', async () => {
    const empty = { count: 0, title: '', mood: 0, tags: [], inner: { deep: [] }, byName: {}, later: null };
    const mistyped = {
      count: 'many',
      title: 5,
      mood: {},
      tags: 3,
      maybe: 'x',
      at: [],
      inner: 1,
      byName: [1],
      shape: true,
    };
    for (const json of [null, 7, mistyped]) assert.deepEqual(await ask('row', json), empty);
  });

  await t.test('a row of every form keeps its values', async () => {
    const plain = { count: 2, title: 'a', mood: 'calm', tags: ['x'], maybe: 0, at: { lat: 1, lon: 2, up: 20_000_123 } };
    const row = {
      ...plain,
      inner: { deep: [[1.5]] },
      byName: { a: 'angry' },
      shape: { kind: 'box', width: 3 },
      later: [1],
    };
    assert.deepEqual(await ask('row', row), row);
  });

  await t.test("a game can tell a newer world's word, field and refusal, and a missing field", async () => {
    assert.deepEqual(await ask('newer', { mood: 'furious', unheardOf: 1 }), {
      mood: [true, 'furious'],
      count: [0, false],
      unheardOf: 1,
      refusal: [true, 'brand-new'],
    });
  });

  await t.test("a thing's class follows its row, and is null for another table", async () => {
    assert.deepEqual(await ask('thing'), ['a', false, true, null, null]);
  });

  await t.test('a new object has its defaults, and texts stay text', async () => {
    const preset = { count: -3, title: 'a', mood: 'angry', tags: ['a'], maybe: 2, flag: true, number: 1e21 };
    assert.partialDeepStrictEqual(await ask('defaults'), preset);
    assert.deepEqual(await ask('texts'), { [TEXT]: TEXT });
  });

  await t.test('a freed client leaves no object, even if listeners hold their world and their watch', async () => {
    assert.equal(await ask('left_objects'), 0);
  });

  await t.test('a call is unavailable after the client was freed', async () => {
    assert.deepEqual(await ask('without_client'), [true, { deep: [] }, false]);
  });

  await t.test("a wrong argument, result or refusal keeps a game's script from loading", async () => {
    assert.equal(await ask('loads', 'right.gd'), true);
    for (const [place, error] of [...mistakes.values()].entries())
      await assert.rejects(ask('loads', `wrong_${place}.gd`), error);
  });
});

test('generated code has no warning but those that it turns off', { skip: withoutGodot || untilNight }, async (t) => {
  const { forms, still } = awkwardDescription.features;
  const files = { 'world.gd': scriptOf({ format: 1, features: { forms, still } }, 'GameWorld') };
  const warnings = await editorWarnings(t, ['world.gd'], { files });
  assert.deepEqual(
    warnings.filter((warning) => !warning.includes(' shadows ')),
    [],
  );
});

async function typedProject(t: TestContext) {
  const project = await devProject(t, ECHO_WORLD);
  symlinkSync(join(ROOT, 'node_modules/typescript'), join(project.folder, 'node_modules/typescript'), 'junction');
  const compilerOptions = { module: 'nodenext', strict: true, skipLibCheck: true, customConditions: ['bm-source'] };
  project.save('tsconfig.json', JSON.stringify({ compilerOptions: { ...compilerOptions, noCheck: true } }));
  return { ...project, file: join(project.folder, 'game/world.gd') };
}

test('dev writes the types at each save that changes them', async (t) => {
  const { folder, file, save, run, command } = await typedProject(t);
  const dev = run('--types', 'game/world.gd');
  const { address } = await dev.next('ready');
  await dev.next('types-written');
  const first = readFileSync(file, 'utf8');

  await t.test('values of every form make a round trip through the world', { skip: withoutGodot }, async (inner) => {
    const godot = await startGodot(inner, { main: 'tests/types/play.gd', files: { 'world.gd': first } });
    const numbers = { note: 1, count: 2 ** 53 - 1, share: -0.07, luck: 5 };
    const words = { title: '"größe" \\ 🐉', mood: 'very-angry', moods: ['very-angry', 'calm'], colour: 'blue' };
    const row = { ...numbers, ...words, isOld: true, soil: { depth: -3, 'is-wet': true } };
    assert.deepEqual(await godot.ask(address), {
      live: { value: row, watched: row, pushed: true, settings: [true, ['winterFair']] },
      refusals: { own: true, mistyped: [true, 'bad-arguments'], none: true, watched: true },
      shapes: {
        counts: { notes: 1 },
        tree: { name: 'trunk', branches: [{ name: 'twig', branches: [] }] },
        circle: [true, 1.5, null],
        place: true,
        pair: [1, 'one'],
      },
    });
  });

  save('game/world.gd', first.replace('class_name GameWorld', 'class_name Valley'));
  save('world.ts', `${ECHO_WORLD} (`);
  await dev.next('refused');
  save('world.ts', ECHO_WORLD.replace('no-title', 'outdated-at-once'));
  await dev.next('saved');
  save('world.ts', ECHO_WORLD.replace('no-title', 'too-short'));
  do await dev.next('types-written');
  while (!readFileSync(file, 'utf8').includes('TOO_SHORT'));
  assert.match(readFileSync(file, 'utf8'), /^class_name Valley$/m);
  const { ino } = statSync(file);
  assert.match(await command('feature', 'types', '--gdscript', 'world.ts', '--out', 'game/world.gd'), /is up to date/);
  await dev.end();
  assert.deepEqual([statSync(file).ino, readdirSync(join(folder, 'game'))], [ino, ['world.gd']]);
});

test("the command refuses words that don't fit the language, and never replaces a game's own script", async (t) => {
  const { folder, save, command } = await devProject(t, '');
  save('calls.json', JSON.stringify({ format: 1, features: { shop: { guarantee: 'regional', calls: {} } } }));
  save('own.gd', 'extends Node');
  const types = (...words: string[]) => command('feature', 'types', '--gdscript', 'calls.json', ...words);
  await assert.rejects(types('--check'), { code: 1, stdout: /There is no file .*world\.gd/ });
  assert.match(await types('--class-name', 'Valley'), /Wrote .*world\.gd.*\nIt needs the Godot add-on/);
  mkdirSync(join(folder, 'game/addons/bluemarble'), { recursive: true });
  save('game/addons/bluemarble/client.gd', 'extends Node');
  assert.doesNotMatch(await types('--out', 'game/world.gd'), /It needs/);
  const refusals = new Map([
    ['--csharp', /A file has one language/],
    ['--out World.cs', /ends in \.gd/],
    ['--namespace Game', /Name the class with --class-name/],
    ['--class-name Timer', /neither Godot nor the add-on has/],
    ['--out own.gd', /wasn't written by this command/],
  ]);
  for (const [words, stderr] of refusals) await assert.rejects(types(...words.split(' ')), { code: 2, stderr });
  assert.equal(readFileSync(join(folder, 'own.gd'), 'utf8'), 'extends Node');
});
