// Implements `bluemarble node transfer`: a group's leader hands over to another member.
//
// `operator.ts` calls it with a group and one of its members.
import { invariant } from '../../base/errors.ts';
import type { WorldView } from '../status/view.ts';
import { type ChangeableWorld, leaderOf, notify, pollUntil } from './changeable-world.ts';
import { absenceOf, askUntilClear, type Hindrance, lasting, leaderless } from './hindrances.ts';

const TRANSFER_MS_MAX = 2_000;
/** The leader may die, or the member may still be catching up. */
const TRIES_MAX = 2;

/** Returns `undefined` when the node leads, or the reason why it doesn't. With `isRepeat`, it may lead already. */
export async function transferLeadership(
  world: ChangeableWorld,
  group: string,
  name: string,
  isRepeat: boolean,
): Promise<Hindrance | undefined> {
  const target = world.topology().nodes.find((each) => each.name === name);
  invariant(target !== undefined, 'the node is there');
  const hindranceIn = (view: WorldView): Hindrance | undefined => absenceOf(view, name) ?? leaderless(view, group);
  let polls = 0;
  const { refusal } = await askUntilClear(world, (view) => {
    const hasLed =
      !isRepeat && polls++ === 0 && view.groups.some((each) => each.group === group && each.leader === name);
    return hasLed ? lasting(`${name} leads ${group} already.`) : hindranceIn(view);
  });
  if (refusal !== undefined) return refusal;
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const leader = await leaderOf(world, group);
    if (leader !== undefined && leader !== name) notify(world, leader, { kind: 'transfer', group, nodes: [target.id] });
    if (await pollUntil(world, TRANSFER_MS_MAX, async () => (await leaderOf(world, group)) === name)) return undefined;
  }
  const view = await world.view();
  const lag = view.groups.find((each) => each.group === group)?.members.find((each) => each.name === name)?.lag ?? 0;
  const why = lag > 0 ? `It's ${lag} entries behind.` : "It didn't get enough votes.";
  return hindranceIn(view) ?? lasting(`${name} didn't become leader of ${group}. ${why} See \`bluemarble status\`.`);
}
