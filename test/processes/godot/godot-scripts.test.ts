// Our GDScript loads in a real engine, has types everywhere, and follows Godot's style guide.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { promisify } from 'node:util';
import { onPath } from '../../support/browser.ts';
import { checkScripts, runGodot, withoutGodot } from '../../support/godot.ts';
import { editorWarnings } from '../../support/godot/editor-warnings.ts';
import { GODOT_CLIENT } from '../../support/godot/project.ts';

const ADDON: readonly string[] = globSync('addons/**/*.gd', { cwd: GODOT_CLIENT }).sort();
const withoutToolkit =
  process.env['REQUIRE_ENGINES'] === undefined && onPath('gdlint') === undefined && 'there is no gdtoolkit on the PATH';

const CARELESS = `extends Node
signal hit(name: String, damage)
var seed := 1
var loose = "var quoted = 1" # var commented = 1
func take(owner: Node, _spare: int, unused: Dictionary[String, int] = {}):
	var take := max(1, seed)
	print(owner, take, func(each: int) -> int: return each)
class Inner extends RefCounted:
	func fine(owner: Node) -> int:
		var reference: int = owner.get_index()
		return reference
`;

test(
  "the add-on and its README's example load, and give the editor no cause to warn",
  { skip: withoutGodot },
  async (t) => {
    const readme = readFileSync(join(GODOT_CLIENT, 'addons/bluemarble/README.md'), 'utf8');
    const files = { 'readme.gd': /```gdscript\n(.*?)```/s.exec(readme)?.[1] ?? assert.fail(), 'careless.gd': CARELESS };
    assert.deepEqual(await editorWarnings(t, [...ADDON, ...Object.keys(files)], { files }), [
      'careless.gd:2: damage has no type',
      'careless.gd:3: seed shadows a global name',
      'careless.gd:4: loose has no type',
      'careless.gd:5: owner shadows a member of the base class',
      'careless.gd:5: unused is never used',
      'careless.gd:5: a function has no return type',
      'careless.gd:6: take shadows a member of its class',
      'careless.gd:6: the type is inferred from a Variant',
      'careless.gd:10: reference shadows a member of the base class',
    ]);
  },
);

test("a script that doesn't compile fails its test, with its file and line", { skip: withoutGodot }, async (t) => {
  const files = { 'wrong.gd': 'extends Node\n\nvar count: int = "three"\n' };
  await assert.rejects(checkScripts(t, ['wrong.gd'], { files }), /res:\/\/wrong\.gd:3/);
});

test("Godot reads each script's .uid as it's written", { skip: withoutGodot }, async (t) => {
  const args = ADDON.map((path) => readFileSync(join(GODOT_CLIENT, `${path}.uid`), 'utf8').trim());
  const echo = `extends Node
func _ready() -> void:
	for uid in OS.get_cmdline_user_args():
		print(ResourceUID.id_to_text(ResourceUID.text_to_id(uid)))
	get_tree().quit()
`;
  const lines = await runGodot(t, { main: 'echo.gd', files: { 'echo.gd': echo }, args });
  assert.deepEqual(
    lines.filter((line) => line.startsWith('uid:')),
    args,
  );
});

test('gdlint and gdformat accept our GDScript', { skip: withoutToolkit }, async () => {
  const run = (program: string, ...words: string[]): Promise<unknown> =>
    promisify(execFile)(program, words, { cwd: GODOT_CLIENT }).catch(({ message, stdout }) =>
      assert.fail(message + stdout),
    );
  // Both make the same cache folder on a new machine, and one fails if they do so at once.
  await run('gdlint', '.');
  await run('gdformat', '--check', '.');
});

// A game's global name takes the place of a script's own constant or enum, wherever the script uses that as a type.
for (const kind of ['class_name', 'autoload']) {
  test(
    `the add-on loads in a game that has a ${kind} like each of the add-on's own names`,
    { skip: withoutGodot },
    async (t) => {
      const sources = ADDON.map((path) => readFileSync(join(GODOT_CLIENT, path), 'utf8')).join('\n');
      const declared = sources.matchAll(/^\t*(?:const|class|enum) ((?!BlueMarble)[A-Z]\w*[a-z]\w*)/gm);
      const names = [...new Set(declared.map(([, name]) => name))];
      assert.ok(names.length > 0);
      const head = (name = ''): string => (kind === 'class_name' ? `class_name ${name}\n` : '');
      const files = Object.fromEntries(names.map((name) => [`game/${name}.gd`, `${head(name)}extends Node\n`]));
      const autoloads = kind === 'autoload' ? names.map((name) => `${name}="*res://game/${name}.gd"\n`) : [];
      await checkScripts(t, ADDON, {
        files: { ...files, 'project.godot': `config_version=5\n[autoload]\n${autoloads.join('')}` },
      });
    },
  );
}
