// Stores an operator's skips beside the studio's code, because a replay needs both.
//
// Each skip is one file that never changes. So machines and backups merge their skips by copying files.
import { digestOf } from '../../adapters/node/files/backup-files.ts';
import { makeWithParents, namesIn, publishJson, readJson } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { type Skip, skipSchema } from '../../wire/status/hangs.ts';
import { orRefuse } from './refusals.ts';

/** Supervisors send all skips with each report. `bluemarble feature skip` refuses more. */
export const SKIPS_MAX = 1_000;
const FILE = /^skip-[0-9a-f]+\.json$/;

export function skipId(skip: Skip): string {
  const { log, index, term, timeMs, sender, number, rule, player, event, isOff, code } = skip;
  const values = [log, index, term, timeMs, sender, number, rule, player, event, isOff, code];
  return digestOf(JSON.stringify(values)).slice(0, 24);
}

/** Returns the skips in the same order on every machine. Throws `StartError` if a file is damaged. */
export function keptSkips(codeFolder: string): readonly Skip[] {
  const names = namesIn(codeFolder).filter((name) => FILE.test(name));
  return names.toSorted().map((name) => {
    const damaged = (): string => `${codeFolder}/${name} is damaged. Copy it from another machine, or from a backup.`;
    const found = readJson(codeFolder, name);
    if (found.kind !== 'json') throw new StartError(damaged());
    return orRefuse(() => skipSchema.parse(found.value, 'skip'), damaged);
  });
}

/** The skips are durable when this returns. Throws `StartError` if the disk refuses one. */
export function keepSkips(codeFolder: string, skips: readonly Skip[]): void {
  for (const skip of missingSkips(keptSkips(codeFolder), skips)) {
    makeWithParents(codeFolder);
    publishJson(codeFolder, `skip-${skipId(skip)}.json`, skipSchema.parse(skip, 'skip'));
  }
}

/** Returns those of `skips` that aren't among `known`, each once. */
export function missingSkips(known: readonly Skip[], skips: readonly Skip[]): readonly Skip[] {
  const missing = new Map(skips.map((skip) => [skipId(skip), skip]));
  for (const skip of known) missing.delete(skipId(skip));
  return [...missing.values()];
}
