// Puts a Godot project together for a test, and packs it as the editor's export would.
//
// No editor runs here, so this file also writes the editor's cache of `class_name`. It imports no images or models.
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Its `addons` and `tests` are `res://addons` and `res://tests` in each project. */
export const GODOT_CLIENT: string = fileURLToPath(new URL('../../../clients/godot', import.meta.url));

export interface Project {
  /** A folder with its own `project.godot`. The add-on is laid over it. */
  readonly project?: string | undefined;
  /** Further files, by their path after `res://`. */
  readonly files?: Readonly<Record<string, string | Buffer>> | undefined;
  /** What runs, by its path after `res://`: a scene, or a script that extends a node. The default is the main scene. */
  readonly main?: string | undefined;
}

export type Files = ReadonlyMap<string, Buffer>;

const SETTINGS = `config_version=5

[application]
config/name="BlueMarble tests"

[debug]
settings/gdscript/always_track_call_stacks=true

[rendering]
renderer/rendering_method="gl_compatibility"
`;
const HEADER_BYTES = 112;
const PATHS_ARE_RELATIVE = 2;

/** Returns each file by its path after `res://`. */
export function projectFiles({ project, files = {}, main }: Project): Files {
  const all = new Map<string, Buffer>([
    ['project.godot', Buffer.from(SETTINGS)],
    ...(project === undefined ? [] : filesIn(project, '**/*')),
    ...filesIn(GODOT_CLIENT, '{addons,tests}/**/*'),
    ...Object.entries(files).map(([path, content]) => [path, Buffer.from(content)] as const),
  ]);
  if (main !== undefined) {
    const scene = main.endsWith('.gd') ? 'test_main.tscn' : main;
    if (scene !== main) all.set(scene, Buffer.from(sceneOf(main, all)));
    const settings = `${all.get('project.godot')}\n[application]\nrun/main_scene="res://${scene}"\n`;
    all.set('project.godot', Buffer.from(settings));
  }
  return all.set('.godot/global_script_class_cache.cfg', Buffer.from(classCache(all)));
}

/** Returns a PCK file of version 3, for Godot 4.6. */
export function packed(files: Files): Buffer {
  const directory = [u32(files.size)];
  let offset = 0;
  for (const [path, body] of files) {
    const padded = Buffer.concat([Buffer.from(path)], (Buffer.byteLength(path) + 3) & ~3);
    const checksumAndFlags = Buffer.alloc(20);
    directory.push(u32(padded.length), padded, u32(offset, 0, body.length, 0), checksumAndFlags);
    offset += body.length;
  }
  const fields = u32(3, 4, 6, 0, PATHS_ARE_RELATIVE, HEADER_BYTES, 0, HEADER_BYTES + offset, 0);
  return Buffer.concat([Buffer.concat([Buffer.from('GDPC'), fields], HEADER_BYTES), ...files.values(), ...directory]);
}

function filesIn(folder: string, pattern: string): (readonly [string, Buffer])[] {
  return globSync(pattern, { cwd: folder, exclude: ['**/node_modules'] })
    .filter((path) => statSync(join(folder, path), { throwIfNoEntry: false })?.isFile())
    .map((path) => [path.replaceAll('\\', '/'), readFileSync(join(folder, path))]);
}

function sceneOf(script: string, files: Files): string {
  if (!files.has(script)) throw new Error(`The project has no file res://${script}.`);
  const type = /^extends (Node2D|Node3D|Control)$/m.exec(String(files.get(script)))?.[1] ?? 'Node';
  const resource = `[ext_resource type="Script" path="res://${script}" id="1"]`;
  return `[gd_scene format=3]\n${resource}\n[node name="Main" type="${type}"]\nscript = ExtResource("1")\n`;
}

function classCache(files: Files): string {
  const classes = [...files].flatMap(([path, body]) => {
    const name = path.endsWith('.gd') ? /^(?:@abstract )?class_name (\w+)/m.exec(String(body))?.[1] : undefined;
    if (name === undefined) return [];
    const base = /^(?:class_name \w+ )?extends (\w+)/m.exec(String(body))?.[1] ?? 'RefCounted';
    const rest = '"icon": "", "is_abstract": false, "is_tool": false, "language": &"GDScript"';
    return `{"class": &"${name}", "base": &"${base}", "path": "res://${path}", ${rest}}`;
  });
  return `list=[${classes.join(', ')}]\n`;
}

function u32(...numbers: number[]): Buffer {
  return Buffer.from(Uint32Array.from(numbers).buffer);
}
