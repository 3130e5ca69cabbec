// A farm with owned tables, timers, handlers and mirrors. Each of its rules can need another player or the hub.
import { event, feature, holdings, mirror, push, t, table, takes, world } from '../../src/index.ts';
import { JOINED } from '../../src/wire/accounts/visit-calls.ts';
import { LinkedHomes, type Loose } from './linked-homes.ts';

const goods = holdings.with({ kinds: [{ kind: 'hoe', slot: 'hand', stack: 1 }], props: { wear: t.int }, bag: 8 });
/** A deed also reads the row of `other`, and with `isShared` a shared table. */
const deed = { id: t.int, player: t.player, other: t.player, isShared: t.flag };
export const scores = table({ player: t.player.key, points: t.counter });
export const crops = table({ ...deed, player: t.player.key, id: t.int.key, ripeAt: t.time, isRipe: t.flag });

function work(context: Loose, { id, player, other, isShared }: Loose) {
  context.scores.get(other);
  if (isShared) context.market.get(1);
  const { hand } = context.goods.equipped(player);
  const { points } = context.scores.add(player, { points: 1 });
  if (hand !== undefined) context.goods.setProps(hand.id, { wear: points });
  const rows = [player, other].flatMap((each) => context.crops.by('player', each));
  const isLate = rows.some(({ isRipe, ripeAt }) => !isRipe && ripeAt <= context.now);
  context.tell(player, 'worked', { id, points, isLate });
}

const farmParts = feature('linearizable', {
  goods,
  scores: scores.ownedBy('player'),
  crops: crops.ownedBy('player'),
  market: table({ id: t.int.key }),
  worked: push({ id: t.int, points: t.int, isLate: t.flag }),
});
const fieldParts = feature('regional', {
  dug: event(deed),
  sang: event({ player: t.player, song: t.text(2_000) }),
});
const farm = farmParts
  .commands({
    equip: ({ goods: all, player }) => all.equip(player, all.of(player)?.items[0]?.id ?? 0),
    work: takes(deed, work),
    sow: takes({ ...deed, inMs: t.int }, (context, { inMs, ...crop }) => {
      context.crops.insert({ ...crop, ripeAt: context.now + inMs, isRipe: false });
    }),
  })
  .requests({ order: takes(deed, work) })
  .on(fieldParts, 'dug', work, { owner: 'player' })
  .on(fieldParts, 'sang', () => {}, { owner: 'player' })
  .at('crops.ripeAt', (context, crop) => work(context, context.crops.update(crop, { isRipe: true })));
const tally = feature('linearizable', { heard: push({ id: t.int }) }).on(fieldParts, 'dug', ({ tell }, { id }) =>
  tell(1, 'heard', { id }),
);
const field = fieldParts.commands({
  dig: takes(deed, ({ send }, args) => send('dug', args)),
  order: takes(deed, ({ ask }, args) => ask(farm, 'order', args)),
  sing: takes({ song: t.text(2_000) }, ({ send, player }, { song }) => send('sang', { player, song })),
});
const lens = feature('regional', { gear: mirror(goods), scores: mirror(farmParts, 'scores') }).queriesBy('operator', {
  seen: takes({ player: t.player }, (context, { player }) => ({
    points: context.scores.get(player)?.points ?? 0,
    wear: context.gear.equipped(player).hand?.props.wear ?? -1,
  })),
});

export const farmWorld = world({ farm, tally, field, lens }, { stock: [], newPlayers: { items: ['hoe'] } });

export const alone = (player: number, id = 0) => ({ id, player, other: player, isShared: false });

export class LinkedFarm extends LinkedHomes {
  constructor(count = 3) {
    super(farmWorld, count);
  }

  /** Gives a player a home and a hoe in their hand. */
  hire(player: number, home?: LinkedHomes['hub']) {
    this.enter(player, home);
    this.play(player, 'farm.equip');
  }

  /** Lets the region's mirrors follow a player. */
  watch(player: number) {
    this.region.serve(`$mirrors.${JOINED}`, { player });
  }

  seen(player: number) {
    return this.region.query(0, 'lens.seen', { player }).value;
  }

  told(name: string) {
    return this.pushes.filter((each) => each.push === name);
  }
}
