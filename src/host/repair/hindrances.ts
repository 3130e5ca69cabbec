// Lets a repair command ask the nodes before it acts, and wait for what will soon be true.
//
// An idle supervisor polls only its own nodes, so what it remembers of the others may be hours old.
// Invariant: a command acts only after one fresh poll has passed all its checks.
import { majority } from '../../base/quorum.ts';
import { troublesOf } from '../../wire/status/troubles.ts';
import type { NodeCondition, WorldView } from '../status/view.ts';
import { waitFor } from '../core/waits.ts';
import type { ChangeableWorld } from './changeable-world.ts';
import type { ChangeResult } from '../supervisor/questions.ts';

/** A silent node counts as failed after 4.5 s, and an election follows. An operator's question times out after 15 s. */
export const SOON_MS = 6_000;
const AGAIN_MS = 100;

export interface Hindrance {
  readonly sentence: string;
  /** It may end by itself within seconds, like an election or the start of a node. */
  readonly mayPass: boolean;
  /** It needs no operator, so the command goes on asking after the supervisor has answered: `patience.ts`. */
  readonly endsByItself?: boolean;
  /** The nodes check this themselves, so the command goes ahead when its wait is over. */
  readonly isLeftToNodes?: boolean;
}

export function lasting(sentence: string): Hindrance {
  return { sentence, mayPass: false };
}

export function passing(sentence: string): Hindrance {
  return { sentence, mayPass: true };
}

export function ending(sentence: string): Hindrance {
  return { sentence, mayPass: true, endsByItself: true };
}

/** Another operation is under way. The supervisor answers immediately, because it must not wait with its own lock. */
export function busyWith(work: string = 'Something else is being changed'): Hindrance {
  return { sentence: `${work}, and that must finish first.`, mayPass: false, endsByItself: true };
}

export function hinderedBy({ sentence, endsByItself }: Hindrance): ChangeResult {
  return { done: false, text: sentence, ...(endsByItself && { endsByItself }) };
}

/** Polls until `judge` finds no hindrance that may pass, or the time is up. Returns the last view and its hindrance. */
export async function askUntilClear(
  world: Pick<ChangeableWorld, 'clock' | 'view'>,
  judge: (view: WorldView) => Hindrance | undefined,
  waitMs: number = SOON_MS,
): Promise<{ readonly view: WorldView; readonly refusal: Hindrance | undefined }> {
  const untilMs = world.clock.monotonicMs() + waitMs;
  for (;;) {
    const view = await world.view({ isPatient: true });
    const hindrance = judge(view);
    if (hindrance?.mayPass !== true || world.clock.monotonicMs() >= untilMs)
      return { view, refusal: hindrance?.isLeftToNodes === true ? undefined : hindrance };
    await waitFor(world.clock, AGAIN_MS).over;
  }
}

export function conditionOf({ nodes }: Pick<WorldView, 'nodes'>, name: string): NodeCondition | undefined {
  return nodes.find((node) => node.name === name)?.condition;
}

export function isStarting(condition: NodeCondition | undefined): boolean {
  return condition === 'starting' || condition === 'restarting';
}

/** Returns why a node can't do any work now, or `undefined` if it runs and answers. */
export function absenceOf({ nodes }: WorldView, name: string): Hindrance | undefined {
  const node = nodes.find((each) => each.name === name);
  if (node === undefined || node.condition === 'up') return undefined;
  if (isStarting(node.condition)) return ending(`${name} is still starting.`);
  const [trouble] = troublesOf({ nodes: [node], troubles: [] });
  return { sentence: `Nothing was changed. ${trouble}`, mayPass: node.condition === 'silent' };
}

/** Returns why a group has no leader, or `undefined` if it has one. The sentence begins with the group's name. */
export function leaderless(view: WorldView, name: string): Hindrance | undefined {
  const { leader, members = [] } = view.groups.find(({ group }) => group === name) ?? {};
  if (leader !== undefined) return undefined;
  const running = members.filter((member) => conditionOf(view, member.name) === 'up');
  if (running.length >= majority(members.length))
    return passing(
      `${name} has no leader, although most of its members run. Check their links with \`bluemarble status\`.`,
    );
  return passing(
    `${name} has no leader. Start most of its members. If they are gone for good, ` +
      `\`bluemarble node promote ${name} NODE\` first says what you would lose without them.`,
  );
}
