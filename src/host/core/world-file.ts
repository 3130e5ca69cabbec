// Reads a studio's world file, a module whose default export is a list of features.
//
// `up`, `node`, `fault chaos` and the simulator read it. The export `drawDeed` chooses the actions of simulated players
// (see `world/test-players/deed.ts`). Without it, random calls are generated from their descriptions. A file is refused if a feature
// would be left out. Otherwise that feature's guarantee would only seem to hold.
import { issuerPackages } from '../../adapters/issuers/known-issuer.ts';
import { smtpDriver } from '../../adapters/mail/smtp-driver.ts';
import { usesSmtp } from '../../adapters/mail/smtp.ts';
import { mailerOf } from '../../world/core/world-setup.ts';
import {
  type LoadedModule,
  loadModule,
  type LoadOptions,
  type ModuleCode,
} from '../../adapters/node/code/module-file.ts';
import { fileWithRequire } from '../../adapters/node/code/freeable-commonjs.ts';
import { sizeFault, tryKept } from '../../adapters/node/code/kept-module.ts';
import { secondCopyIn } from '../../adapters/node/code/own-imports.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { withEconomyActions } from '../../presets/goods-deeds.ts';
import { refuseUnsound } from '../../presets/sound-features.ts';
import { type LogIns, readLogIns } from '../../wire/accounts/log-ins.ts';
import { type DrawDeed, nextActionIn } from '../../world/test-players/deed.ts';
import { drawnCalls } from '../../world/test-players/drawn-calls.ts';
import type { Feature } from '../../world/core/feature.ts';
import { exportedFeatures } from '../../presets/exported-features.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import {
  retiredFaults,
  retiredStockOf,
  type RetiringFile,
  withoutRetiredStock,
} from '../../presets/changes/retired-stock.ts';
import { orRefuse } from './refusals.ts';
import { settingsFault } from './machine-reads.ts';

const GUIDE = 'docs/build/features.md';
const ABSENT = 'name a module with features';

export interface WorldFile {
  /** The path as it was given. It's absolute if a world remembers it. */
  readonly file: string;
  readonly features: readonly Feature[];
  /** The features of earlier files to remove from worlds that still have them. */
  readonly retired: readonly string[];
  /** The external services that players can log in with. */
  readonly logIns: LogIns;
  /** Covers the file, all its imports, and the files that they read while loading. */
  readonly digest: string;
  /** The world keeps this copy of the file. It is absent if the file comes from kept code. */
  readonly code?: ModuleCode;
  /** The file's own choice of calls for simulated players. */
  readonly nextAction?: DrawDeed;
}

export interface DrawnWorldFile extends WorldFile {
  readonly drawDeed: DrawDeed;
}

/** Throws `StartError` with what to change in the file. `absent` is the advice to print if the file is missing. */
export async function readWorldFile(
  file: string,
  absent: string = ABSENT,
  options: LoadOptions = {},
): Promise<WorldFile> {
  const world = worldFileOf(file, await loadModule(file, absent, options));
  // Check the packages before a world uses the file. Later, a gateway could only refuse players.
  if (Object.values(world.logIns).some((logIn) => typeof logIn !== 'function')) await issuerPackages();
  if (usesSmtp(mailerOf(world.features))) await smtpDriver();
  return world;
}

/** This is the `drawDeed` of a file that has only stock features, and doesn't say what players do. */
export const readHoldings: DrawDeed = () => ({ call: 'holdings.mine', args: null });

/** Works like `readWorldFile`, for a world with simulated players. */
export async function readDrawnWorldFile(file: string): Promise<DrawnWorldFile> {
  const loaded = await loadModule(file, ABSENT);
  // `nextAction` is an alias of `drawDeed`.
  const { nextAction, drawDeed = nextAction } = loaded.exports;
  const world = worldFileOf(file, loaded);
  if (typeof drawDeed === 'function')
    return { ...world, drawDeed: withEconomyActions(world.features, drawDeed as DrawDeed) };
  if (drawDeed !== undefined) throw new StartError(`${file} exports a drawDeed or nextAction that isn't a function`);
  if (studioFeatures(world.features).length === 0) return { ...world, drawDeed: readHoldings };
  const missing = (why: string): string =>
    `${file} must export a function nextAction, which says what players do: ${why}`;
  const drawn = orRefuse(() => drawnCalls(world.features), missing);
  return { ...world, drawDeed: withEconomyActions(world.features, drawn) };
}

/** Throws `StartError` unless a kept copy of the file loads, and has the same features on every node. */
export async function proveKept({ file, features, retired, code }: WorldFile): Promise<void> {
  if (code === undefined) return;
  const fault =
    code.formerLevel === undefined
      ? (secondCopyFault(file, code.sources) ?? settingsFault({ file, code }) ?? sizeFault(code))
      : undefined;
  if (fault !== undefined) throw new StartError(fault);
  const cure =
    'Import what it needs, or read it with readFileSync while the file loads (docs/reference/data-files.md).';
  const exports = await tryKept(code).catch((cause: unknown) => {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ERR_REQUIRE_ASYNC_MODULE') throw awaiting(file);
    const [why] = String(cause).split('\n');
    throw new StartError(`${file} loads here, but the copy that servers would run doesn't: ${why}. ${cure}`, { cause });
  });
  const shown = (list: readonly Feature[]): string => list.map(({ name, version }) => `${name} ${version}`).join();
  const { formerLevel } = code;
  const listed = featuresIn(file, exports['default'], { mayBeNone: true, formerLevel });
  const kept = { features: listed, retired: retiredStockOf(retired, formerLevel) };
  if (shown(withoutRetiredStock(kept)) === shown(features)) return;
  throw new StartError(`${file} has other features or tables in the copy that servers would run. ${cure}`);
}

/** The rules of a second copy would escape this one's budget of steps, its clock and its checks. */
function secondCopyFault(file: string, sources: Parameters<typeof secondCopyIn>[0]): string | undefined {
  const copy = secondCopyIn(sources);
  return (
    copy &&
    `${file} imports a second copy of BlueMarble (${copy}). ` +
      'Install the BlueMarble that runs this command, or run `npx bluemarble` in the project.'
  );
}

/** Warns of code that stays in memory, and of each read file that the world doesn't keep. */
export function unkeptNotes({ file, code }: WorldFile): readonly string[] {
  if (code === undefined) return [];
  const advice = 'Each server reads it from its own disk, so no rule may depend on it.';
  const notes = code.reads.leftOut.map((sentence) => `${sentence} ${advice}`);
  if (code.reads.isLate)
    notes.push(`${file} reads a file asynchronously, so servers keep every version in memory. Use readFileSync.`);
  const requiring = fileWithRequire(code.sources);
  if (requiring !== undefined)
    notes.push(
      `${requiring} uses createRequire, so servers keep every version in memory. ` +
        'Use import, or restart the servers after many publishes.',
    );
  return notes;
}

function awaiting(file: string): StartError {
  return new StartError(
    `${file}, or a module that it imports, awaits something on its top level: a world loads its past code at ` +
      `once, in the middle of a log, so write what it awaits into the module (${GUIDE})`,
  );
}

function worldFileOf(file: string, { exports, digest, isAwaiting, ...code }: LoadedModule): WorldFile {
  if (isAwaiting) throw awaiting(file);
  const { retired = [] } = exports;
  if (!Array.isArray(retired) || !retired.every((name) => typeof name === 'string')) {
    throw new StartError(`${file} must export retired as a list of names of features (${GUIDE})`);
  }
  const logIns = orRefuse(
    () => readLogIns(exports['logIns']),
    (why) => `${file} can't be run: ${why}`,
  );
  const [mayBeNone, { formerLevel }] = [Object.keys(logIns).length + retired.length > 0, code];
  const features = featuresIn(file, exports['default'], { mayBeNone, formerLevel });
  const both = features.find(({ name }) => retired.includes(name));
  if (both !== undefined) {
    throw new StartError(`${file} has "${both.name}" in its list and in retired: take it out of one of them`);
  }
  const chosen = featuresAfterRetiring(file, { features, retired: retiredStockOf(retired, formerLevel) }, formerLevel);
  return { file, features: chosen, retired, logIns, digest, code, ...nextActionIn(exports) };
}

function featuresAfterRetiring(
  file: string,
  retiring: RetiringFile,
  formerLevel: number | undefined,
): readonly Feature[] {
  const faults = retiredFaults(retiring);
  if (faults.length > 0) throw new StartError(`${file} can't be run: ${faults.join('; ')}`);
  const features = withoutRetiredStock(retiring);
  // A studio's feature or saga may need a retired stock feature.
  return features === retiring.features ? features : featuresIn(file, features, { mayBeNone: false, formerLevel });
}

/** `mayBeNone` allows an empty list, because the file configures something else, such as logins. */
function featuresIn(
  file: string,
  given: unknown,
  { mayBeNone, formerLevel }: { readonly mayBeNone: boolean; readonly formerLevel: number | undefined },
): readonly Feature[] {
  if (!Array.isArray(given)) {
    throw new StartError(`${file} must export a list of features by default (${GUIDE})`);
  }
  return orRefuse(
    () => {
      const features = exportedFeatures(given, formerLevel !== undefined);
      if (given.length > 0) refuseUnsound(features);
      else if (!mayBeNone) refuseUnsound(given);
      return features;
    },
    (why) => `${file} can't be run: ${why} (${GUIDE})`,
  );
}
