// `bluemarble feature types`: writes a world's calls, pushes and rows as types for a client in another language.
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Command, InvalidArgumentError } from 'commander';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { isNamespace } from '../codegen/csharp/spelling.ts';
import { isClassName } from '../codegen/gdscript/spelling.ts';
import { type AskOptions, folder, refuseUnused, withData, withJson } from './options.ts';

/** The package ships both clients, so these folders exist in a project and in a clone. */
const CSHARP_CLIENT: string = fileURLToPath(new URL('../../clients/csharp/bluemarble', import.meta.url));
const GODOT_ADD_ON: string = fileURLToPath(new URL('../../clients/godot/addons/bluemarble', import.meta.url));

interface TypesWords extends AskOptions {
  readonly csharp: boolean;
  readonly gdscript: boolean;
  readonly out?: string;
  readonly namespace?: string;
  readonly className?: string;
  readonly only?: readonly string[];
  readonly check: boolean;
}

interface Target {
  readonly file: string;
  readonly name: string | undefined;
  readonly client: string;
}

export function typesCommand(program: Command): void {
  const command = program
    .command('types')
    .summary('write C# or GDScript types for Unity and Godot')
    .description(
      "Writes the world's calls, refusals, pushes and rows as one file, for the C# client or the Godot add-on.",
    )
    .argument('[source]', "a gateway's address, a world file, or its world.calls.json (default: the running world)")
    .option('--csharp', 'write C#', false)
    .option('--gdscript', 'write GDScript', false)
    .option('--out <file>', 'the file to write (default: World.cs or world.gd)')
    .option('--namespace <name>', "in C#, the types' namespace (default: the file's own, or Game)", namespace)
    .option('--class-name <name>', "in GDScript, the world's class (default: the file's own, or GameWorld)", className)
    .option('--only <features>', 'only these features, separated by commas', features)
    .option('--check', 'write nothing, and fail if the file is out of date', false);
  withJson(withData(command))
    .addHelpText(
      'after',
      `
Run it again after you change a feature, or let \`bluemarble dev --types game/world.gd\` do that.
For a world file, your project needs TypeScript, and no world has to run.
A running world knows what your own calls return only if you ran \`bluemarble feature describe\` before you started or published it.
In a project, the C# client is in node_modules/bluemarble/clients/csharp/bluemarble.
The Godot add-on is in node_modules/bluemarble/clients/godot/addons/bluemarble.

Examples:
  bluemarble feature types --csharp
  bluemarble feature types --csharp world.ts --out Assets/Scripts/World.cs
  bluemarble feature types --csharp wss://play.example.com --only trade,holdings
  bluemarble feature types --csharp world.ts --out Assets/Scripts/World.cs --check
  bluemarble feature types --gdscript world.ts --out game/world.gd

Exit codes: 0 the file is up to date now; 1 no world answers, or --check found the file out of date; 2 wrong usage,
or the source or the file can't be used. The message says which.`,
    )
    .action(async (given: string | undefined, words: TypesWords) => {
      const { data, only, check: isCheck, json: isJson } = words;
      const { file, name, client } = targetOf(words, command);
      const { writeTypes } = await import('../host/types/write-types.ts');
      const source = given === undefined ? undefined : { given, path: folder(given) };
      const out = { file: resolve(file), folder: dirname(resolve(file)), option: '--out', name };
      process.exitCode = await writeTypes({ source, folder: data, out, only, isCheck, isJson, client }, openTerminal());
    });
}

/** Throws `StartError` unless the words name one language, and fit it. */
function targetOf({ csharp, gdscript, out, ...names }: TypesWords, command: Command): Target {
  if (csharp && gdscript) throw new StartError('A file has one language. Leave out --csharp or --gdscript.');
  if (csharp) {
    refuseUnused(command, ['--class-name'], 'C# has the class World, in the namespace that --namespace names.');
    const file = endingIn('.cs', out ?? 'World.cs', 'Assets/Scripts/World.cs');
    return { file, name: names.namespace, client: CSHARP_CLIENT };
  }
  if (gdscript) {
    refuseUnused(command, ['--namespace'], 'GDScript has no namespaces. Name the class with --class-name.');
    return { file: endingIn('.gd', out ?? 'world.gd', 'game/world.gd'), name: names.className, client: GODOT_ADD_ON };
  }
  throw new StartError(
    'Name the language: `bluemarble feature types --csharp`, or --gdscript. TypeScript clients take their types from the world file.',
  );
}

function endingIn(ending: string, file: string, example: string): string {
  if (file.toLowerCase().endsWith(ending)) return file;
  throw new StartError(`--out must be a file that ends in ${ending}, such as ${example}.`);
}

function className(text: string): string {
  if (isClassName(text)) return text;
  throw new InvalidArgumentError(
    'It must be a name such as GameWorld, which neither Godot nor the add-on has. Begin it with a capital letter.',
  );
}

function namespace(text: string): string {
  if (/^(?:BlueMarble|System)$/.test(text))
    throw new InvalidArgumentError('That namespace belongs to a library. Choose your own, such as Game.');
  if (isNamespace(text)) return text;
  throw new InvalidArgumentError('It must be a C# namespace, such as Game or Studio.Game.');
}

function features(text: string): readonly string[] {
  // PowerShell hands over a list with spaces where it had commas.
  const each = text.split(/[\s,]+/).filter((name) => name !== '');
  if (each.length > 0) return each;
  throw new InvalidArgumentError('Write features separated by commas: trade,holdings.');
}
