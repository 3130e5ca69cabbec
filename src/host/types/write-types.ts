// `bluemarble feature types`: gets a world's description, has its file written or checked, and reports the result.
//
// `cli/types-command.ts` calls it.
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { playersAddress } from '../../crowd/gateways.ts';
import type { ShownFeature } from '../../wire/calls/world-description.ts';
import { ask } from '../control/ask-supervisor.ts';
import { count, plainText, printResult } from '../core/lines.ts';
import { toType } from '../core/refusals.ts';
import { findWorld } from '../core/world-folder.ts';
import { describedIn, descriptionUrl, isAddress, servedAt } from './description-source.ts';
import { type ReadDescription, readDescription } from '../../codegen/read-description.ts';
import { languageOf } from './languages.ts';
import { hasClient, type TypesFile, updateTypes } from './types-file.ts';

const EXIT_NOT_DONE = 1;

export interface TypesOptions {
  /** The source as the user typed it, and as an absolute path. `undefined` means the running world in `folder`. */
  readonly source: { readonly given: string; readonly path: string } | undefined;
  readonly folder: string;
  readonly out: TypesFile;
  readonly only: readonly string[] | undefined;
  readonly isCheck: boolean;
  readonly isJson: boolean;
  /** The folder of the client library. The command names it when it writes a file for the first time. */
  readonly client?: string;
}

interface Found {
  /** Names the source in messages. */
  readonly from: string;
  readonly json: unknown;
}

/** Returns the exit code. Throws `StartError` where the user must change something first. */
export async function writeTypes(o: TypesOptions, terminal: Terminal): Promise<number> {
  const found = await descriptionFor(o, terminal);
  if (found === undefined) return EXIT_NOT_DONE;
  const { features: all, unknown } = orRefuse(found);
  const features = chosen(all, o.only);
  const { file } = o.out;
  const { state, wasMissing } = updateTypes(o.out, features, o.isCheck);

  const untyped = [...features].flatMap(([name, { calls }]) =>
    Object.values(calls).some(({ refusals }) => refusals === undefined) ? [name] : [],
  );
  if (untyped.length > 0) {
    terminal.note(
      `Calls of ${listed(untyped)} return plain JSON and have no typed refusals, because nobody has described their code.\n` +
        `Run ${withWorldFile(o)}, or run \`bluemarble feature describe\` before you start or publish the world.\n`,
    );
  }
  if (unknown.length > 0)
    terminal.note(
      `The file leaves out ${listed(unknown)}, which this release doesn't understand. Use the release of BlueMarble that the world runs.\n`,
    );
  const calls = [...features.values()].reduce((sum, feature) => sum + Object.keys(feature.calls).length, 0);
  const line = {
    written: `Wrote ${file}: ${count(features.size, 'feature')} with ${count(calls, 'call')}.`,
    unchanged: `${file} is up to date.`,
    outdated: `${file} is out of date, so the game's types differ from the world's. Run the same command without --check.`,
    missing: `There is no file ${file}. Run the same command without --check, or name your file with --out.`,
  }[state];
  const isFirst = state === 'written' && wasMissing && o.client !== undefined;
  const lines = isFirst && !hasClient(o.out) ? [line, languageOf(file).advice(o.client)] : [line];
  printResult(terminal, o.isJson, { file, state, features: [...features.keys()], calls, untyped, unknown }, lines);
  return state === 'written' || state === 'unchanged' ? 0 : EXIT_NOT_DONE;
}

/** If no gateway serves a description, it prints why and returns `undefined`. */
async function descriptionFor(o: TypesOptions, terminal: Terminal): Promise<Found | undefined> {
  const { source, folder } = o;
  if (source !== undefined && !isAddress(source.given))
    return { from: source.path, json: await describedIn(source.path, source.given) };
  // If this world has stopped, another world may be using its ports.
  if (source === undefined && (await ask({ folder, isJson: false }, { kind: 'status' }, terminal)) === undefined) {
    terminal.note(`To get types without a running world, name its file: ${withWorldFile(o)}.\n`);
    return undefined;
  }
  const addresses = source === undefined ? gatewaysIn(folder) : [source.given];
  const faults: string[] = [];
  for (const url of addresses.map(descriptionUrl)) {
    const served = await servedAt(url);
    if (served.kind === 'json') return { from: url, json: served.value };
    faults.push(`${url} ${served.why}.\n`);
  }
  const cure =
    source === undefined
      ? `${toType('status', folder)} shows why`
      : `Check the address, or name your world file: ${withWorldFile(o)}`;
  terminal.note(`${faults.join('')}No gateway described the world, so nothing was written. ${cure}.\n`);
  return undefined;
}

function gatewaysIn(folder: string): readonly string[] {
  return (findWorld(folder)?.topology.nodes ?? []).filter(({ kind }) => kind === 'region').map(playersAddress);
}

function orRefuse({ from, json }: Found): ReadDescription {
  try {
    return readDescription(json);
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new StartError(`${from} ${cause.message}.`, { cause });
  }
}

function chosen(all: ReadDescription['features'], only: TypesOptions['only']): ReadonlyMap<string, ShownFeature> {
  const missing = only?.filter((name) => !all.has(name)) ?? [];
  if (missing.length === 0) return new Map([...all].filter(([name]) => only?.includes(name) ?? true));
  const own = missing.some((name) => name === 'account' || name === 'position')
    ? ' The library has account and position itself.'
    : '';
  throw new StartError(
    `There are no types for ${listed(missing)}.${own} With --only, choose from: ${listed([...all.keys()])}.`,
  );
}

function withWorldFile({ out }: TypesOptions): string {
  return languageOf(out.file).command;
}

function listed(names: readonly string[]): string {
  return plainText(names.join(', '));
}
