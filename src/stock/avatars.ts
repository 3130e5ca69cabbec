// Avatars: hold how players look to others nearby. A player's row follows them around the region.
//
// Guarantee: regional. Calls change heights and poses, because these rarely change. Positions travel in their own
// frames.
import { call, feature, type StockFeature, stockFeature, t, table } from '../authoring/index.ts';

const look = {
  /** The game defines what the numbers for clothing mean. */
  cloak: t.int(0, 65_535).default(0),
  mount: t.text(0, 32).default(''),
  title: t.visibleText(32).optional,
  /** The height is in centimetres above the ground. */
  height: t.int(-100_000, 1_000_000).default(0),
  /** The direction is in degrees clockwise from north. */
  facing: t.int(0, 359).default(0),
  pose: t.word('stands', 'sits', 'lies', 'waves', 'dances', 'fights').default('stands'),
};

const calls = feature('regional', {
  avatars: table({
    player: t.player.key,
    cloak: look.cloak.seen,
    mount: look.mount.seen,
    title: look.title.seen,
    height: look.height.seen,
    facing: look.facing.seen,
    pose: look.pose.seen,
  }),
})
  .commands({
    /** Sets the player's look. Omitted fields get their defaults. */
    look: call({ takes: look }, ({ avatars, player }, looks) => {
      avatars.put({ player, ...looks });
    }),
  })
  .queries({ mine: call({ returns: t.object(look).optional }, ({ avatars, player }) => avatars.get(player) ?? null) });

export const avatars: StockFeature<typeof calls> = stockFeature('avatars', calls);
