// `bluemarble region zone split`, `merge` and `auto`: a region hands cells to another core, or takes them back.
import { randomInt } from 'node:crypto';
import { Argument, type Command, InvalidArgumentError } from 'commander';
import { SPLIT_SERIALS, splitNonce } from '../services/changes/split-nonce.ts';
import {
  sendChange,
  CHANGE_HELP,
  type ChangeCommandOptions,
  withChangeOptions,
  withTwinOptions,
} from './growth-commands.ts';
import { wholeNumber } from './options.ts';

const UNITS_PER_DEGREE = 10_000_000;
const DEFAULT_KM = 10;
const KM_MAX = 300;

interface SplitOptions extends ChangeCommandOptions {
  readonly on?: string;
  readonly at?: { readonly lat: number; readonly lon: number };
  readonly km?: number;
  readonly map?: string;
}

export function zoneCommands(program: Command): void {
  const zone = program
    .command('zone')
    .summary('split a busy region into zones, or merge a zone back')
    .description("A zone runs some of a region's cells on another node.")
    .addHelpText(
      'after',
      `\nExamples:\n  bluemarble region zone split eu\n  bluemarble region zone merge eu-105\n${CHANGE_HELP}`,
    );
  withChangeOptions(withTwinOptions(zone.command('split')))
    .summary('hand a busy area to another node')
    .description('Moves cells, with their players, creatures and things, into a new zone while players play.')
    .argument('<region>', 'the region, realm or zone that is too busy')
    .option('--on <node>', 'the node that runs the zone (default: a free one)')
    .option('--at <lat,lon>', 'move the area around this place, in degrees (default: half of the players)', degrees)
    .option('--km <n>', `its reach in whole km, from 1 to ${KM_MAX} (default: ${DEFAULT_KM})`, wholeNumber(1, KM_MAX))
    .option('--map <name>', 'in a world with maps, move this map, or half of the instances if it is instanced')
    .option('--accept-findings', 'split although `status` lists rules that zones would break')
    .addHelpText(
      'after',
      `
A node is free if it's the preferred primary of no region or zone. With --on or --map, a second run changes nothing.
Without them, a run after the first has finished makes another zone. If all players of a region stand in one cell,
that cell moves.

Examples:
  bluemarble region zone split eu
  bluemarble region zone split eu --at 48.857,2.352 --km 15 --on eu-2
  bluemarble region zone split eu --map town
${CHANGE_HELP}`,
    )
    .action((from: string, options: SplitOptions, command: Command) => {
      const { on = null, map = null, at, km } = options;
      if (at === undefined && km !== undefined) command.error('error: --km needs --at');
      const around = at === undefined ? null : { ...at, metres: (km ?? DEFAULT_KM) * 1_000 };
      const nonce = splitNonce({ from, around, map }, randomInt(SPLIT_SERIALS));
      const change = { kind: 'split-zone', from, on, around, map, nonce } as const;
      return sendChange(
        change,
        options,
        ({ zone: made = 'A zone', isChanged }) =>
          (isChanged
            ? `${made} now runs a part of ${from}.`
            : `${made} existed already, so no further split has begun.`) + ` \`bluemarble status\` shows its cells.`,
      );
    });
  withChangeOptions(zone.command('merge'))
    .summary("give a zone's cells back to its region")
    .description("Moves all cells of a zone back to its region while players play. It also stops the zone's split.")
    .argument('<zone>', 'the zone, such as eu-105')
    .addHelpText('after', `\nThe empty zone stays as a spare log, and a later split uses it again.\n${CHANGE_HELP}`)
    .action((name: string, options: ChangeCommandOptions) =>
      sendChange({ kind: 'merge-zone', zone: name }, options, `${name} has given all its cells back.`),
    );
  autoCommand(zone);
}

function autoCommand(zone: Command): void {
  withChangeOptions(withTwinOptions(zone.command('auto')))
    .summary('let the world split and merge zones by load')
    .description('Gives each busy region a zone on a free node, and merges that zone when the load has fallen.')
    .addArgument(new Argument('<state>', 'whether the world does this').choices(['on', 'off']))
    .addHelpText(
      'after',
      `
A log is busy after 30 s at 60 % of a core. The world never merges a zone that you have made. \`off\` keeps all zones.

Example:
  bluemarble region zone auto on
${CHANGE_HELP}`,
    )
    .action((state: string, options: ChangeCommandOptions) => {
      const isOn = state === 'on';
      const finished = isOn
        ? 'The world now splits and merges zones by load. `bluemarble status` says when it needs a free node.'
        : 'The world keeps its zones, and no longer changes them by itself.';
      return sendChange({ kind: 'zones-by-load', isOn }, options, finished);
    });
}

function degrees(text: string): NonNullable<SplitOptions['at']> {
  const [, lat, lon] = /^\s*(-?\d+(?:\.\d+)?)\s*,\s*(-?\d+(?:\.\d+)?)\s*$/.exec(text)?.map(Number) ?? [];
  if (lat === undefined || lon === undefined || Math.abs(lat) > 90 || Math.abs(lon) > 180)
    throw new InvalidArgumentError('Write latitude and longitude in degrees, such as 48.857,2.352.');
  return { lat: Math.round(lat * UNITS_PER_DEGREE), lon: Math.round(lon * UNITS_PER_DEGREE) };
}
