// Tries what a start does to the stored logs, before it writes anything: a change of rules, or a crossing.
//
// `up.ts` calls it. After a refusal, the folder is as it was, so the world's former release can still run it.
import { logsOf } from '../../services/changes/unfinished-changes.ts';
import { firstStartLines } from '../code/first-start.ts';
import { unnamedLosses } from '../../presets/changes/unnamed-losses.ts';
import { isSameFiles } from '../code/known-files.ts';
import { formerFeaturesOf } from './publishing.ts';
import { keepCode } from '../core/kept-code.ts';
import { planChange } from '../core/world-change.ts';
import type { World } from '../core/world-folder.ts';
import { isMarkedUpgraded } from '../core/world-format.ts';
import { type ChangeToTry, type ChangeTrial, refusalOf, tryChange } from './change-trial.ts';
import { isLogHere } from './fetched-logs.ts';

export interface StartTrial {
  /** A line for each change of the studio's. */
  readonly lines: readonly string[];
  /** It's `undefined` if no log changes or crosses. */
  readonly toTry: ChangeToTry | undefined;
  /** The logs that change, and that only other machines have. Each machine tries its own when it starts. */
  readonly untried: readonly string[];
}

/** `former` is the world before this start. `isStored` says whether this folder has it. */
export function planTrial(former: World | undefined, world: World, isStored: boolean): StartTrial {
  if (former === undefined) return { lines: [], toTry: undefined, untried: [] };
  const { folder, topology, file } = world;
  const change = planChange(former, file);
  const mayCross = isStored && !isMarkedUpgraded(folder);
  // The crossing converts the tables of unchanged files, which is no change of the studio's.
  const isUnchanged = mayCross && file !== undefined && file.digest === former.own?.digest;
  const untried = change.logs.filter((log) => !isLogHere(world, log));
  const changing = change.logs.filter((log) => !untried.includes(log));
  const stored = mayCross ? logsOf(former.topology).map(({ name }) => name) : [];
  const crossing = stored.filter((log) => isLogHere(world, log) && !changing.includes(log));
  const [logs, own] = [[...changing, ...crossing], file && { file: file.file, digest: file.digest }];
  const toTry = logs.length === 0 ? undefined : { folder, topology, logs, crossing, own };
  return { lines: isUnchanged ? [] : change.lines, toTry, untried };
}

export interface TriedStart extends ChangeTrial {
  /** Says what may behave differently, if this is the first start after an upgrade. */
  readonly upgradeLines: readonly string[];
  /** The whole message for `refusal`. */
  readonly error: string | undefined;
}

/** Works like `tryChange`. */
export async function tryStart(
  { former, world, toTry }: { readonly former: World | undefined; readonly world: World } & Pick<StartTrial, 'toTry'>,
  options: Parameters<typeof tryChange>[1],
): Promise<TriedStart> {
  // The first release kept no code, and the former engine loads only kept code.
  if (toTry !== undefined && world.file?.code?.formerLevel !== undefined) keepCode(world.folder, world.file);
  const trial: ChangeTrial = toTry === undefined ? { logs: [] } : await tryChange(toTry, options);
  const { refusal = lossesOf(former, world, trial), hasFormer } = trial;
  const isChange = world.file?.digest !== former?.own?.digest;
  const error = refusal && (isChange || isMarkedUpgraded(world.folder) ? refusalOf(refusal) : notTakenOver(refusal));
  const isFirst = hasFormer === true && refusal === undefined;
  return { ...trial, refusal, error, upgradeLines: isFirst ? firstStartLines({ ...world, own: former?.own }) : [] };
}

/** A file that the world runs or has run may hide values. */
function lossesOf(former: World | undefined, { folder, file }: World, { logs }: ChangeTrial): string | undefined {
  if (former?.own === undefined || file === undefined) return undefined;
  const had = [
    former.own.digest,
    ...(former.inForce ?? []),
    ...(former.published ? [former.published.own.digest] : []),
  ];
  if (had.some((digest) => isSameFiles(folder, file, digest))) return undefined;
  return unnamedLosses(
    logs.flatMap(({ lost }) => lost),
    formerFeaturesOf(former),
    file,
  );
}

function notTakenOver(refusal: string): string {
  return `This release can't take the world over: ${refusal}. Nothing was changed, so its former release can still run it.`;
}
