// `bluemarble new`: makes a project with a feature, its test and a page.
//
// The project depends on the very package that runs this command, whose archive lies in the project: so it needs no
// registry that has BlueMarble, and installs in seconds on any machine. `project-files.ts` has its files.
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Command, Option } from 'commander';
import { openTerminal } from '../adapters/node/terminal.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { EXIT_HELP, folder as absolute } from './options.ts';
import { copyTemplate, type Template, TEMPLATES } from './project-files.ts';

const ROOT: string = fileURLToPath(new URL('../../', import.meta.url));
const LAUNCHER: string = join(ROOT, 'tools/launch.cjs');
/** npm's own limit. */
const NAME_LENGTH_MAX = 214;
/** Names that npm refuses, or that would stand for a package the project itself needs. */
const TAKEN_NAMES: ReadonlySet<string> = new Set(['node_modules', 'favicon.ico', 'bluemarble', 'typescript']);
const GIT_ADDRESS = /^git\+(?:https?|ssh|file):\/\/[^\s/]*\/\S+$/;
const GIT_EXAMPLE = 'git+https://your-host/bluemarble.git';
const NEXT = `  npm start    runs it, and prints the address of its page
  npm test     tests it
`;
const NEXT_IN_GODOT = `  npm run dev    runs its world, and writes the game's types at each save
  npm test       tests its rules

While the world runs, import game/project.godot in Godot 4.6 or later, and press F5.
`;

/** As `bin/find-node.cjs` has it: returns a sentence on what hindered npm. */
interface Npm {
  runNpm(words: readonly string[], folder: string): string | undefined;
}

export function newCommand(program: Command): void {
  program
    .command('new')
    .summary('create a game project')
    .description('Creates a project with a feature, its test and a web page, and installs what it needs.')
    .argument('<folder>', 'a new folder, or an empty one', absolute)
    .option('--from <package>', 'install BlueMarble from this archive or git URL')
    .addOption(
      new Option(
        '--template <name>',
        'waves is one small feature, quest a role-playing game, homestead a sandbox, phaser an action game, three a game in 3D, and godot a game in GDScript',
      )
        .choices(TEMPLATES)
        .default('waves'),
    )
    .addHelpText(
      'after',
      `
Examples:
  bluemarble new my-game
  bluemarble new my-game --template quest
  bluemarble new my-game --from ../bluemarble-0.5.0.tgz
  bluemarble new my-game --from ${GIT_EXAMPLE}
${EXIT_HELP}`,
    )
    .action((folder: string, { from, template }: { readonly from?: string; readonly template: Template }) => {
      const { note, print } = openTerminal();
      const name = nameOf(folder);
      refuseUsed(folder);
      const dependency = from !== undefined && GIT_ADDRESS.test(from) ? from : undefined;
      const archive = dependency === undefined ? archiveOf(from, note) : undefined;
      try {
        writeProject(folder, { name, template, dependency, archive });
      } finally {
        if (archive?.isOurs === true) rmSync(join(archive.path, '..'), { recursive: true, force: true });
      }
      note(`Installing the packages of ${name}.\n`);
      const hindrance = npm().runNpm(['install', `--ignore-scripts=${dependency === undefined}`], folder);
      if (hindrance !== undefined) {
        throw new StartError(
          `The project is in ${folder}, but its packages are not installed. Run \`npm install\` there: ${hindrance}`,
        );
      }
      if (template === 'godot') equipGodot(folder, note);
      print(`${name} is ready. Go to ${folder}, then\n\n${template === 'godot' ? NEXT_IN_GODOT : NEXT}`);
    });
}

/** The installed package does this, because `--from` may name another version than ours. Throws `StartError`. */
function equipGodot(folder: string, note: (text: string) => void): void {
  note('Copying the add-on into the Godot project, and writing its types.\n');
  if (npm().runNpm(['run', 'godot', '--silent'], folder) === undefined) return;
  throw new StartError(
    `The project is in ${folder}, but Godot's add-on or its types are missing. See the lines above, and run \`npm run godot\` there.`,
  );
}

/** Throws `StartError` for a name that npm refuses. */
function nameOf(folder: string): string {
  const name = basename(folder);
  const isName = /^[a-z0-9][a-z0-9._-]*$/.test(name) && name.length <= NAME_LENGTH_MAX && !TAKEN_NAMES.has(name);
  if (isName) return name;
  throw new StartError(
    `A project can't have the name "${name}". Take another one of small letters, digits and hyphens: \`bluemarble new my-game\`.`,
  );
}

/** A new repository that has nothing but its `.git` is as good as empty. */
function refuseUsed(folder: string): void {
  if (!existsSync(folder)) return;
  const isFree = statSync(folder).isDirectory() && readdirSync(folder).every((name) => name === '.git');
  if (!isFree) throw new StartError(`${folder} exists and isn't empty. Nothing was changed: name another folder.`);
}

interface Archive {
  readonly path: string;
  /** In a temporary folder of its own. */
  readonly isOurs: boolean;
}

/** The archive that was named, or one of the package that runs. Throws `StartError` where there is none. */
function archiveOf(from: string | undefined, note: (text: string) => void): Archive {
  if (from === undefined) return packed(note);
  const path = resolve(from);
  if (/\.t(?:ar\.)?gz$/.test(path) && existsSync(path)) return { path, isOurs: false };
  throw new StartError(
    `"${from}" is neither an archive of BlueMarble on this machine nor a git address. Write --from ../bluemarble-0.5.0.tgz or --from ${GIT_EXAMPLE}.`,
  );
}

/** In a clone, the sources are built first. An installed package is packed as it is. */
function packed(note: (text: string) => void): Archive {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-new-'));
  note('Packing BlueMarble for the project.\n');
  const hindrance = existsSync(LAUNCHER) ? buildInto(folder) : npm().runNpm(['pack', ROOT, '--silent'], folder);
  const [name] = readdirSync(folder);
  if (hindrance === undefined && name !== undefined) return { path: join(folder, name), isOurs: true };
  rmSync(folder, { recursive: true, force: true });
  throw new StartError(
    `BlueMarble could not be packed for the project: ${hindrance ?? 'npm made no archive'}. Name an archive with --from.`,
  );
}

function buildInto(folder: string): string | undefined {
  const words = [LAUNCHER, 'run', 'tools/pack.ts', folder];
  const { status } = spawnSync(process.execPath, words, { stdio: ['ignore', 'ignore', 2] });
  return status === 0 ? undefined : 'see the lines above';
}

interface Project {
  readonly name: string;
  readonly template: Template;
  /** A git address; `undefined` where there is an archive. */
  readonly dependency: string | undefined;
  readonly archive: Archive | undefined;
}

/** Throws `StartError` where this user may not write. */
function writeProject(folder: string, { name, template, dependency, archive }: Project): void {
  try {
    mkdirSync(folder, { recursive: true });
    const manifest = copyTemplate(template, folder);
    if (archive !== undefined) cpSync(archive.path, join(folder, basename(archive.path)));
    const bluemarble = dependency ?? `file:${basename(archive?.path ?? '')}`;
    writeFileSync(
      join(folder, 'package.json'),
      `${JSON.stringify({ name, ...manifest, dependencies: { bluemarble, ...manifest.dependencies } }, null, 2)}\n`,
    );
  } catch (cause) {
    if (!(cause instanceof Error && 'code' in cause)) throw cause;
    throw new StartError(`The project could not be written: ${cause.message}. Name a folder that you may write to.`, {
      cause,
    });
  }
}

function npm(): Npm {
  return createRequire(import.meta.url)(join(ROOT, 'bin/find-node.cjs')) as Npm;
}
