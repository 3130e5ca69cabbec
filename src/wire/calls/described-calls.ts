// How a gateway describes its world's calls to a client: whether each one is repeated as a command, and who answers it.
//
// A client names the description that it has when it logs in. If the current one differs, the gateway pushes it before
// the answer. So a client needs no extra request, and a client that names none gets no push.
import { InvalidInputError } from '../../base/errors.ts';
import { type CallFacts, isPromise, type PromiseKind } from './feature-calls.ts';

/** Pushed with `DescribedCalls`. */
export const CALLS_PUSH = 'calls';
/** More can't be told in one push. */
const FEATURES_MAX = 4_096;
const VERSION_MAX = 32;

export interface DescribedFeature {
  readonly guarantee: PromiseKind;
  readonly commands: readonly string[];
  readonly queries: readonly string[];
}

export interface DescribedCalls {
  /** Another description has another one. */
  readonly version: string;
  /** By name. A call is `feature.call`. */
  readonly features: Readonly<Record<string, DescribedFeature>>;
  /** Lists the seen tables whose rows move with their players. It's absent if there are none. */
  readonly playerTables?: readonly string[];
  /** The world wants a broken limit to reach the game as an outcome. Its refusals then have `field`. */
  readonly limitOutcomes?: true;
  /** The gateway opens a new player's holdings if the log-in asks. A gateway of 0.4.0 doesn't. */
  readonly opensHoldings?: true;
}

/** By name, `feature.call`. */
export interface ReadCalls {
  readonly version: string;
  readonly calls: ReadonlyMap<string, PlayedCall>;
  readonly playerTables: readonly string[];
  readonly hasLimitOutcomes: boolean;
  readonly opensHoldings: boolean;
}
export interface PlayedCall extends CallFacts {
  readonly kind: 'command' | 'query';
}

/** Each call by its full name. */
export function describedFeatures(calls: ReadonlyMap<string, PlayedCall>): DescribedCalls['features'] {
  const features = new Map<string, { guarantee: PromiseKind; commands: string[]; queries: string[] }>();
  for (const [name, { kind, promise: guarantee }] of calls) {
    const end = name.lastIndexOf('.');
    const feature = features.get(name.slice(0, end)) ?? { guarantee, commands: [], queries: [] };
    (kind === 'command' ? feature.commands : feature.queries).push(name.slice(end + 1));
    features.set(name.slice(0, end), feature);
  }
  return Object.fromEntries(features);
}

/**
 * Throws `InvalidInputError` for what no gateway sends. Passes over what it doesn't know, as of a guarantee of later
 * releases.
 */
export function readCalls(value: unknown): ReadCalls {
  const { version, features, playerTables, limitOutcomes, opensHoldings } = fieldsOf(value);
  if (typeof version !== 'string' || version === '' || version.length > VERSION_MAX) {
    throw new InvalidInputError('calls without a version');
  }
  const described = Object.entries(fieldsOf(features));
  if (described.length > FEATURES_MAX) throw new InvalidInputError(`calls of more than ${FEATURES_MAX} features`);
  const calls = new Map(described.flatMap(([name, feature]) => callsOf(name, fieldsOf(feature))));
  const tables = Array.isArray(playerTables) ? playerTables.map(String) : [];
  return {
    version,
    calls,
    playerTables: tables,
    hasLimitOutcomes: limitOutcomes === true,
    opensHoldings: opensHoldings === true,
  };
}

function callsOf(feature: string, { guarantee, commands, queries }: Fields): [string, PlayedCall][] {
  if (!isPromise(guarantee)) return [];
  const named = (kind: PlayedCall['kind'], names: unknown): [string, PlayedCall][] =>
    Array.isArray(names) ? names.map((name) => [`${feature}.${String(name)}`, { kind, promise: guarantee }]) : [];
  return [...named('command', commands), ...named('query', queries)];
}

interface Fields {
  readonly [name: string]: unknown;
}
function fieldsOf(given: unknown): Fields {
  if (typeof given === 'object' && given !== null && !Array.isArray(given)) return given as Fields;
  throw new InvalidInputError('a description of calls that is none');
}
