// Asks a running world which features it has.
//
// Staff commands use it, because they may run without the world's folder. A world may lack any stock feature, or have
// a studio's feature under the same name. That one has other calls, so commands must treat the stock one as missing.
import { type StaffKey, staffKey } from '../../adapters/node/keys/staff-key.ts';
import type { WorldDescription } from '../../wire/calls/world-description.ts';
import { readNodePage } from '../machines/operators-folder.ts';
import type { World } from '../core/world-folder.ts';

const ANSWER_MS_MAX = 2_000;
/** A stock feature with options counts as the studio's own. These calls tell it from a feature with the same name. */
const MADE_STOCK: ReadonlyMap<string, readonly string[]> = new Map([
  ['purchases', ['begin', 'redeem', 'collect', 'owed']],
]);

/** Returns the answer to `GET /v1/calls`, or `undefined` if no gateway gives one. */
export async function readDescription({ folder, topology }: World): Promise<WorldDescription | undefined> {
  for (const node of topology.nodes.filter(({ kind }) => kind === 'region')) {
    const described = await readNodePage(folder, node, '/v1/calls', ANSWER_MS_MAX);
    if (described !== undefined) return described as WorldDescription;
  }
  return undefined;
}

/** Returns the features, calls and requests that `feature close` can stop. */
export function closableIn({ features, requests = [] }: WorldDescription): ReadonlySet<string> {
  const calls = Object.entries(features).flatMap(([name, feature]) =>
    Object.keys(feature.calls).map((call) => `${name}.${call}`),
  );
  return new Set([...calls, ...requests].flatMap((call) => [call.slice(0, call.indexOf('.')), call]));
}

/**
 * Returns a test for stock features that players can call. If no gateway answers, every feature passes: the command's
 * next call then reports the outage.
 */
export async function readStock(world: World): Promise<(feature: string) => boolean> {
  const key = world.actsAs === undefined ? staffKey() : undefined;
  const described = await (key === undefined ? readDescription(world) : readAtGateway(key));
  if (described?.features === undefined) return () => true;
  const { features, own = [] } = described;
  const hasCalls = (feature: string): boolean =>
    MADE_STOCK.get(feature)?.every((call) => Object.hasOwn(features[feature]?.calls ?? {}, call)) === true;
  return (feature) => Object.hasOwn(features, feature) && (!own.includes(feature) || hasCalls(feature));
}

async function readAtGateway({ url }: StaffKey): Promise<WorldDescription | undefined> {
  try {
    const answer = await fetch(`${url}/v1/calls`, { signal: AbortSignal.timeout(ANSWER_MS_MAX) });
    return answer.ok ? ((await answer.json()) as WorldDescription) : undefined;
  } catch (cause) {
    if (cause instanceof DOMException || cause instanceof SyntaxError || cause instanceof TypeError) return undefined;
    throw cause;
  }
}
