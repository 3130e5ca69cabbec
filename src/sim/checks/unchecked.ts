// Lists the checks that a set of runs left out, because the world lacks their features or no player exercised them.
//
// `bluemarble fault sim` prints the list with its verdict, so that a pass claims no more than the runs have shown.
import { startingGoodsOf } from '../../system/holdings.ts';
import { hasMaps } from '../../world/maps/plots.ts';
import { includesStock } from '../../world/core/stock-mark.ts';
import type { WorldUnderTest } from '../play/worlds.ts';

/** The checks of these subjects also pass if nothing happens. So each run reports which ones it exercised. */
export type Subject = 'chat' | 'rare-items' | 'guilds' | 'regions' | 'store' | 'goods';

interface SubjectCheck {
  readonly subject: Subject;
  readonly what: string;
  /** Says why no run of this world can exercise the check, if none can. */
  readonly lack: (world: WorldUnderTest) => string | undefined;
  /** The reason if runs could have exercised the check, but none did. */
  readonly idle: string;
}

const STEPS = 'steps, walls and speed on maps, because simulated players arrive without walking';
const NO_CHAT = 'no call of the stock chat was decided';

const CHECKS: readonly SubjectCheck[] = [
  { subject: 'chat', what: 'chat channels', lack: lackOfStock('chat'), idle: NO_CHAT },
  // Both invariants watch only the stock chat's messages, and never a studio's pushes or events.
  {
    subject: 'chat',
    what: 'that regions send only what a majority has stored (EFFECT)',
    lack: lackOfStock('chat'),
    idle: NO_CHAT,
  },
  {
    subject: 'chat',
    what: 'that events between regions arrive once and in order (EVENT)',
    lack: lackOfStock('chat'),
    idle: NO_CHAT,
  },
  {
    subject: 'rare-items',
    what: 'workshops and rare items',
    lack: lackOfStock('crafting'),
    idle: 'no player crafted with a rare item',
  },
  { subject: 'guilds', what: 'guild membership', lack: lackOfStock('guilds'), idle: 'no player founded a guild' },
  {
    subject: 'regions',
    what: 'writes and reads in regions',
    lack: lackOfRegionalCalls,
    idle: 'no call of a regional feature was decided',
  },
  {
    subject: 'store',
    what: 'the CRDT store',
    lack: ({ stores }) => (stores === 'never' ? 'none of your features is convergent or tunable' : undefined),
    idle: 'no call of a convergent or tunable feature was decided',
  },
  { subject: 'goods', what: 'moves of gold and items', lack: lackOfGoods, idle: 'no run was seen to move any' },
];

/** Each entry names a check, and says why it's left out. `exercised` has the subjects of all runs together. */
export function uncheckedIn(world: WorldUnderTest, exercised: ReadonlySet<Subject>): readonly string[] {
  const unexercised = CHECKS.filter(({ subject }) => !exercised.has(subject)).map(
    ({ what, lack, idle }) => `${what}, because ${lack(world) ?? idle}`,
  );
  return [world, ...world.later].some(({ features }) => hasMaps(features)) ? [...unexercised, STEPS] : unexercised;
}

function lackOfStock(name: string): SubjectCheck['lack'] {
  return (world) => {
    if ([world, ...world.later].every(({ features }) => includesStock(features, name))) return undefined;
    return `${world.later.length === 0 ? 'this world' : 'one of the files'} lacks the stock feature ${name}`;
  };
}

function lackOfRegionalCalls(world: WorldUnderTest): string | undefined {
  const called = ['chat', 'crafting', ...world.asked];
  const features = [world, ...world.later].flatMap((version) => version.features);
  const hasAny = features.some(({ name, promise }) => promise === 'regional' && called.includes(name));
  return hasAny ? undefined : 'players call no regional feature of yours';
}

function lackOfGoods(world: WorldUnderTest): string | undefined {
  const starts = [world, ...world.later].map(({ features }) => startingGoodsOf(features));
  const hasAny = world.hasOwnMint || starts.some(({ gold, items }) => gold > 0 || items.length > 0);
  return hasAny ? undefined : 'new players have none and none of your features makes any';
}
