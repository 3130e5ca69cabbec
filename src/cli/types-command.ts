// `bluemarble feature types`: writes a world's calls, pushes and rows as types for a client in another language.
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Command, InvalidArgumentError } from 'commander';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { isNamespace } from '../codegen/csharp/spelling.ts';
import { type AskOptions, folder, withData, withJson } from './options.ts';

/** The package ships the C# client, so this folder exists in a project and in a clone. */
const CSHARP_CLIENT: string = fileURLToPath(new URL('../../clients/csharp/bluemarble', import.meta.url));

interface TypesWords extends AskOptions {
  readonly csharp: boolean;
  readonly out: string;
  readonly namespace: string;
  readonly only?: readonly string[];
  readonly check: boolean;
}

export function typesCommand(program: Command): void {
  const command = program
    .command('types')
    .summary('write C# types for Unity and Godot')
    .description("Writes the world's calls, refusals, pushes and rows as one C# file for the C# client.")
    .argument('[source]', "a gateway's address, a world file, or its world.calls.json (default: the running world)")
    .option('--csharp', 'write C#, the only language so far', false)
    .option('--out <file>', 'the file to write', csharpFile, 'World.cs')
    .option('--namespace <name>', 'the namespace of the types', namespace, 'Game')
    .option('--only <features>', 'only these features, separated by commas', features)
    .option('--check', 'write nothing, and fail if the file is out of date', false);
  withJson(withData(command))
    .addHelpText(
      'after',
      `
Run it again after you change a feature. For a world file, your project needs TypeScript, and no world has to run.
A running world knows what your own calls return only if you ran \`bluemarble feature describe\` before you started or published it.
In a project, the C# client is in node_modules/bluemarble/clients/csharp/bluemarble.

Examples:
  bluemarble feature types --csharp
  bluemarble feature types --csharp world.ts --out Assets/Scripts/World.cs
  bluemarble feature types --csharp wss://play.example.com --only trade,holdings
  bluemarble feature types --csharp world.ts --out Assets/Scripts/World.cs --check

Exit codes: 0 the file is up to date now; 1 no world answers, or --check found the file out of date; 2 wrong usage,
or the source or the file can't be used. The message says which.`,
    )
    .action(
      async (given: string | undefined, { csharp, data, only, check: isCheck, json: isJson, ...words }: TypesWords) => {
        if (!csharp)
          throw new StartError(
            'Name the language: `bluemarble feature types --csharp`. TypeScript clients take their types from the world file.',
          );
        const { writeTypes } = await import('../host/types/write-types.ts');
        const source = given === undefined ? undefined : { given, path: folder(given) };
        const out = { file: resolve(words.out), folder: dirname(resolve(words.out)) };
        process.exitCode = await writeTypes(
          { source, folder: data, out, namespace: words.namespace, only, isCheck, isJson, client: CSHARP_CLIENT },
          openTerminal(),
        );
      },
    );
}

function csharpFile(text: string): string {
  if (/\.cs$/i.test(text)) return text;
  throw new InvalidArgumentError('It must be a file that ends in .cs, such as Assets/Scripts/World.cs.');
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
