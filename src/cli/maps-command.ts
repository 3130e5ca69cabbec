// `bluemarble feature maps`: draws what blocks on a world's maps, or on one map file.
import { type Command, InvalidArgumentError } from 'commander';
import { openTerminal } from '../adapters/node/terminal.ts';
import { checkedBlocks } from '../base/blocks-option.ts';
import { InvalidInputError } from '../base/errors.ts';
import type { Blocks } from '../base/map-blocks.ts';
import { folder, names, withJson } from './options.ts';

interface MapsWords {
  readonly only?: readonly string[];
  readonly blocks?: Blocks;
  readonly page?: string;
  readonly json: boolean;
}

export function mapsCommand(program: Command): void {
  const command = program
    .command('maps')
    .summary('draw what blocks on your maps')
    .description(
      'Draws each map as servers see it: # is a wall, ~ water, . ground and @ the spawn point. ' +
        'For a level, it names the objects that no creature reaches from the spawn point.',
    )
    .argument('[file]', 'a world file, or one .tmx, .tmj, .json, .ldtk, .glb or .gltf file', folder, folder('world.ts'))
    .option('--only <maps>', 'only these maps of a world file or an LDtk project, separated by commas', names)
    .option('--blocks <picks>', "for a map file: a layer's name, or the option blocks of tilemaps() as JSON", blocksIn)
    .option('--page <file>', "write an .html file that shows the levels' solids and walkable floor", pageIn);
  withJson(command)
    .addHelpText(
      'after',
      `
No world has to run. The drawing leaves out the rows and tiles that rules write.
Between tiles, | and = are thin walls, : and - are fences, and < > ^ v show the only way to cross.

Examples:
  bluemarble feature maps
  bluemarble feature maps world.ts --only town,cave
  bluemarble feature maps maps/town.tmx --blocks Collision
  bluemarble feature maps maps/keep.glb --page keep.html

Exit codes: 0 drawn; 1 the world has no maps; 2 wrong usage, or a file can't be used, as when its walls are in doubt.
The message says which.`,
    )
    .action(async (file: string, { only, blocks, page, json: isJson }: MapsWords) => {
      const { drawMaps } = await import('../host/code/draw-maps.ts');
      process.exitCode = await drawMaps({ file, only, blocks, page, isJson }, openTerminal());
    });
}

function blocksIn(text: string): Blocks | undefined {
  try {
    return checkedBlocks(/^\s*["[{]/.test(text) ? JSON.parse(text) : text);
  } catch (cause) {
    if (cause instanceof InvalidInputError) throw new InvalidArgumentError(`${cause.message}.`);
    throw new InvalidArgumentError(`It must be a layer's name, or JSON such as '{"property":"collides"}'.`);
  }
}

/** A slip such as `--page keep.glb` would overwrite a designer's work. */
function pageIn(text: string): string {
  if (/\.html?$/i.test(text)) return folder(text);
  throw new InvalidArgumentError('Name a file that ends in .html, such as levels.html.');
}
