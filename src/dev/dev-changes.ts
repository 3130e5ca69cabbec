// Answers the commands that change a topology under `bluemarble dev`. Only `realm set` works, so that a queue can form.
//
// `dev-page.ts` calls it.
import { InvalidInputError } from '../base/errors.ts';
import { parseChange, type TopologyChange, withChange } from '../services/changes/changes.ts';
import { realmsOf } from '../services/topology/realms.ts';
import type { ChangeAnswer } from '../wire/topology/change-answer.ts';
import type { DevWorld } from './dev-world.ts';

export const ONE_PROCESS =
  "`bluemarble dev` runs the world in one process, so it can't do that. Start the world with `bluemarble up` instead.";

/** Never rejects for bad input. A change is finished once it has its answer. */
export async function answerDevChange(
  world: DevWorld,
  kind: 'wish' | 'wish-progress',
  request: unknown,
): Promise<ChangeAnswer> {
  let change: TopologyChange;
  try {
    change = parseChange(request);
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return { kind: 'refused', sentence: `Nothing was changed: ${cause.message}.`, isUsage: true };
  }
  if (change.kind === 'add-realm' || change.kind === 'add-realm-nodes') {
    const names = new Set([...realmsOf(world.topology).map(({ name }) => name), change.name]);
    return {
      kind: 'refused',
      sentence: `\`dev\` adds realms when it starts. Start it with --realms ${[...names].join()}.`,
    };
  }
  if (change.kind !== 'set-realm') return { kind: 'refused', sentence: ONE_PROCESS };
  if (kind === 'wish-progress') return { kind, awaited: [], problems: [] };
  const result = await world.changeTopology((now, code) => withChange(now, change, { running: [], code }), change.kind);
  if (result.kind === 'refused') return result;
  if (result.kind === 'unavailable') return { kind: 'later', sentence: 'The world is busy.' };
  return { kind: 'wished', isChanged: result.isChanged, revision: result.topology.revision ?? 0 };
}
