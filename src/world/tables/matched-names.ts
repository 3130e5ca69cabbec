// Finds the former name of each table, column or field when the rules change.
//
// `matched-tables.ts` and `inner-values.ts` call it, once for each set of names. A name takes the values of its `.was`, or of a
// name that it was renamed to: so the previous file takes a rename back. All other names keep their own values.
// 1. No two names take the same values.
// 2. A `.was` applies once. It may stay in the file for ever.
// 3. If a file can mean two things, the match says so and guesses nothing.
import { firstWithin } from '../../base/reached-limits.ts';

/** Older names are forgotten. Going back over more renames than this needs a `.was`. */
const EARLIER_NAMES_MAX = 8;

/** Each name of the former rules with the names that it had before, the latest first. */
export type FormerNames = ReadonlyMap<string, readonly string[]>;
/** Each name of the next rules with its `.was`. */
export type NextNames = ReadonlyMap<string, string | undefined>;

export interface MatchedNames {
  /** The former name that has the values of each next name. A new name is absent. */
  readonly sources: ReadonlyMap<string, string>;
  /** The names that each next name had before, the latest first. */
  readonly earlier: FormerNames;
  /** Former names whose values nobody takes. */
  readonly dropped: readonly string[];
  /** Sentences for the author about each `.was` that can't be followed. */
  readonly doubts: readonly string[];
}

type Rename = readonly [name: string, source: string];

/** `path` names the owner of these names in sentences. `deleted`: former names that the author deletes on purpose. */
export function matchNames(
  former: FormerNames,
  next: NextNames,
  { path, deleted = [] }: { readonly path: string; readonly deleted?: readonly string[] },
): MatchedNames {
  const sources = new Map<string, string>();
  const taken = new Set<string>();
  const saysWas = (name: string): boolean => former.has(next.get(name) ?? name);

  /** A name may take the values of one that stays only if that one gets other values in turn. */
  const chainFrom = (name: string, passed: readonly string[]): readonly Rename[] | undefined => {
    const was = next.get(name);
    const candidates = was !== undefined && was !== name && former.has(was) ? [was] : heirsOf(name, former, deleted);
    for (const source of candidates) {
      if (source === name || taken.has(source) || passed.includes(source)) continue;
      const rest = next.has(source) ? chainFrom(source, [...passed, name]) : [];
      if (rest !== undefined) return [[name, source], ...rest];
    }
    return undefined;
  };

  const added = [...next.keys()].filter((name) => !former.has(name));
  for (const head of [...added.filter(saysWas), ...added.filter((name) => !saysWas(name))]) {
    for (const [name, source] of chainFrom(head, []) ?? []) {
      sources.set(name, source);
      taken.add(source);
    }
  }
  for (const name of next.keys()) if (former.has(name) && !sources.has(name)) sources.set(name, name);
  const kept = new Set(sources.values());
  return {
    sources,
    earlier: new Map([...next.keys()].map((name) => [name, earlierNames(name, sources.get(name), former)])),
    dropped: [...former.keys()].filter((name) => !kept.has(name)),
    doubts: [...next.keys()].flatMap((name) => doubtOf(name, { former, next, sources, path }) ?? []),
  };
}

/** The former names that once were `name`, the latest rename first. */
function heirsOf(name: string, former: FormerNames, deleted: readonly string[]): readonly string[] {
  return [...former]
    .filter(([heir, earlier]) => earlier.includes(name) && !deleted.includes(heir))
    .toSorted(([, one], [, other]) => one.indexOf(name) - other.indexOf(name))
    .map(([heir]) => heir);
}

function earlierNames(name: string, source: string | undefined, former: FormerNames): readonly string[] {
  if (source === undefined) return [];
  const all = new Set([source, ...(former.get(source) ?? [])]);
  all.delete(name);
  return firstWithin([...all], EARLIER_NAMES_MAX, 'earlier-names');
}

interface Match extends Pick<MatchedNames, 'sources'> {
  readonly former: FormerNames;
  readonly next: NextNames;
  readonly path: string;
}

function doubtOf(name: string, { former, next, sources, path }: Match): string | undefined {
  const was = next.get(name);
  if (was === undefined || was === name || !former.has(was) || sources.get(name) === was) return undefined;
  const says = (rest: string): string => `${path}.${name} has .was('${was}'), ${rest}`;
  if (!former.has(name)) {
    return says(`but another name keeps what "${was}" has. Publish the rename alone first, then add the other one`);
  }
  if (sources.get(name) !== name || former.get(name)?.includes(was) === true) return undefined;
  if (isCircle(name, next)) {
    return says(
      "and the names go round in a circle. The previous file couldn't undo that. Swap them by way of a third name",
    );
  }
  if ([...sources.values()].includes(was)) return undefined;
  return says(
    `but both exist. To keep "${name}", remove the .was. To keep "${was}", publish a file without "${name}" first`,
  );
}

function isCircle(name: string, next: NextNames): boolean {
  let at = next.get(name);
  for (let steps = 0; at !== undefined && at !== name && steps < next.size; steps++) at = next.get(at);
  return at === name;
}
