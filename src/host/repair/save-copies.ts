// Makes the copies of regions save a checkpoint when an operator asks for one.
import { listed } from '../../base/listed.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { NodeControl } from '../supervisor/node-process.ts';
import { conditionOf, isStarting } from './hindrances.ts';
import type { NodeFacts, WorldView } from '../status/view.ts';
import { pauseUntil } from '../core/waits.ts';

/** A state of a million entities takes two seconds. */
const SAVE_MS_MAX = 10_000;
const SAVE_AGAIN_MS = 1_000;

interface SavedCopies {
  readonly node: string;
  /** False if the node isn't running, or didn't finish in time. */
  readonly done: boolean;
  readonly text: string;
}

interface SavingWorld {
  readonly clock: Clock;
  view(): Promise<WorldView>;
  nodeControl(name: string): NodeControl | undefined;
}

/**
 * `bluemarble region checkpoint`: makes all running copies of a region and its zones, or of all regions, save their
 * state, and waits. A copy that is already saving ignores the request. So the request is repeated until the copy's
 * durable checkpoint covers what it had applied when it first answered. Returns one answer for each node with copies,
 * in node order.
 */
export async function saveCopies(
  world: SavingWorld,
  before: WorldView,
  region: string | undefined,
): Promise<readonly SavedCopies[]> {
  const { clock } = world;
  const holders = before.nodes.filter(({ name }) => copiesAt(before, name, region).length > 0);
  const missing = new Set(holders.filter(mayRun).map(({ name }) => name));
  /** Holds each node's copies as it first reported them. */
  const goals = new Map<string, readonly HeldCopy[]>();
  let view = before;
  const noteGoals = (): void => {
    for (const name of missing)
      if (!goals.has(name) && conditionOf(view, name) === 'up') goals.set(name, copiesAt(view, name, region));
  };
  const look = async (): Promise<boolean> => {
    view = await world.view();
    noteGoals();
    for (const [name, goal] of goals) {
      const now = copiesAt(view, name, region);
      const isSaved = goal.every((copy) => hasSaved(copy, now));
      if (isSaved && goal.length > 0) missing.delete(name);
    }
    return missing.size === 0;
  };
  noteGoals();
  const untilMs = clock.monotonicMs() + SAVE_MS_MAX;
  do {
    for (const name of missing)
      for (const { of } of goals.get(name) ?? []) world.nodeControl(name)?.notify({ kind: 'checkpoint', region: of });
  } while (!(await pauseUntil(clock, SAVE_AGAIN_MS, look)) && clock.monotonicMs() < untilMs);
  return holders.map(({ name, condition }): SavedCopies => {
    if (!goals.has(name))
      return {
        node: name,
        done: false,
        text: `${name} is ${conditionOf(view, name) ?? condition}, so it saves nothing`,
      };
    const logs = copiesAt(before, name, region).map(({ of }) => of);
    const what =
      region === undefined ? 'its copies' : `its ${logs.length === 1 ? 'copy' : 'copies'} of ${listed(logs)}`;
    const done = !missing.has(name);
    const text = done ? `has saved ${what}` : `didn't save ${what} within ${SAVE_MS_MAX / 1_000} s`;
    return { node: name, done, text: `${name} ${text}` };
  });
}

/** Says how many copies have saved all that they had applied `before`. */
export function savingProgress(before: WorldView, now: WorldView, region: string | undefined): string {
  const saved = before.nodes.flatMap(({ name }) =>
    copiesAt(before, name, region).map(
      (copy) => conditionOf(now, name) === 'up' && hasSaved(copy, copiesAt(now, name, region)),
    ),
  );
  return `${saved.filter(Boolean).length} of ${saved.length} copies have saved.`;
}

function hasSaved({ of, applied }: HeldCopy, now: readonly HeldCopy[]): boolean {
  return now.some((copy) => copy.of === of && copy.saved >= applied);
}

/** A busy node or its supervisor can miss one poll, and answer the next. */
function mayRun({ condition, isSlow }: NodeFacts): boolean {
  return condition === 'up' || condition === 'silent' || isSlow === true || isStarting(condition);
}

interface HeldCopy {
  readonly of: string;
  readonly applied: number;
  readonly saved: number;
}

function copiesAt({ regions }: WorldView, node: string, region: string | undefined): readonly HeldCopy[] {
  const meant = regions.filter((each) => region === undefined || each.region === region || each.zone?.of === region);
  return meant.flatMap(({ region: of, copies }) =>
    copies.filter(({ name }) => name === node).map(({ applied = 0, saved = 0 }) => ({ of, applied, saved })),
  );
}
