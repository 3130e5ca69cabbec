// The game whose features release 0.4.0 has removed in the logs of `retired-logs.json`. Its tables must stay as they are.
import { feature, holdings, reject, t, table, takes } from 'bluemarble';

const pledge = { gold: t.int, note: t.text(20).personal };

/** With `isRenamed`, its table has a former name. */
export function pawnshop(isRenamed: boolean) {
  const rows = table({ id: t.id, player: t.player, ...pledge, endsAt: t.time });
  const name = isRenamed ? 'pledges' : 'loans';
  const parts = { [name]: isRenamed ? rows.was('loans') : rows } as { pledges: typeof rows };
  return feature('linearizable', { holdings, ...parts })
    .commands({
      hold: takes(pledge, (context, given) => {
        const refused = context.holdings.hold(context.player, { gold: given.gold });
        if (refused) return reject(refused);
        return context[name as 'pledges'].insert({ ...given, player: context.player, endsAt: context.now + 500 }).id;
      }),
      free: takes({ gold: t.int }, ({ holdings: goods, player }, { gold }) => goods.free(player, { gold })),
    })
    .queries({ all: (context) => context[name as 'pledges'].all().map(({ id, gold, note }) => ({ id, gold, note })) })
    .at(`${name as 'pledges'}.endsAt`, ({ holdings: goods }, { player }) => void goods.earn(player, 1));
}

export const vault = feature('linearizable', {
  holdings,
  boxes: table({ player: t.player.key, ...pledge }).ownedBy('player'),
})
  .commands({
    hold: takes(pledge, ({ holdings: goods, boxes, player }, given) => {
      const refused = goods.hold(player, { gold: given.gold });
      return refused ? reject(refused) : void boxes.put({ player, ...given });
    }),
    free: takes({ gold: t.int }, ({ holdings: goods, player }, { gold }) => goods.free(player, { gold })),
  })
  .queries({ mine: ({ boxes, player }) => boxes.get(player) });

export const teller = feature('linearizable', { holdings }).queries({
  gold: ({ holdings: goods, player }) => goods.of(player)?.gold,
});

export const ore = holdings.with({ kinds: [{ kind: 'ore', stack: 10 }] });
export const mine = feature('regional', { ore }).commands({
  dig: ({ ore: goods, player }) => goods.give(player, 'ore'),
});

export const paid = { gold: t.int, note: t.text(20), player: t.player.optional };
