// Hunting: a region's log decides and counts what players kill there.
//
// Players call it. Guarantee: regional. `feats` adds up the counts of all regions. It gets a player's total for this
// region, not single kills, so repeated and lost events do no harm.
// 1. A count only grows, by one for each successful command.
// 2. If the event queue is full, the count goes out with a later kill by any player.
import {
  call,
  eventTo,
  feature,
  type ObjectOf,
  reject,
  schemaOf,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import type { EventShape } from '../wire/events/events.ts';
import type { Schema } from '../wire/schema.ts';
import { STORE } from '../wire/calls/levels.ts';

/** Maps each kind of game to the hunter's cooldown in ms. Never change the names: players' data holds them. */
export const quarries: Readonly<Record<string, number>> = { boar: 1_000, wolf: 2_000, bear: 4_000 };
/** Beasts from `wilds` count under separate names. The log has seen each kill, so no player can just claim one. */
export const felledQuarries: Readonly<Record<'deer' | 'wolf' | 'bear', string>> = {
  deer: 'felled-deer',
  wolf: 'felled-wolf',
  bear: 'felled-bear',
};
/** Limits the hunters in one region. The region keeps every player who has ever hunted there. */
const HUNTERS_MAX = 1_000_000;
/** One kill also sends the unsent counts of at most this many hunters. */
const RESENT_PER_KILL_MAX = 8;
/** No world has this many kinds of game, or this many achievements. */
export const KINDS_MAX = 64;

export const killed = { quarry: t.slug(32), count: t.int };
const counted = { player: t.player, quarry: t.text(1, 32), count: t.int(1) };

/** `feats` handles this event. It holds a player's total kills of one kind in the sending region. */
export const killsCounted: EventShape<ObjectOf<typeof counted>> = {
  name: 'feats.counted',
  args: schemaOf(counted) as Schema<ObjectOf<typeof counted>>,
};

const region = feature('regional', {
  /** These players have counts that weren't sent to `feats` yet. */
  untold: table({ player: t.player.key }),
  hunters: table({ player: t.player.key, readyAtMs: t.int, kills: t.list(t.object(killed), KINDS_MAX) }),
  counted: eventTo(killsCounted, () => [STORE]),
}).savedAs(1, {
  untold: { name: 'untold', told: [], ordered: [] },
  hunters: { name: 'hunters', told: [], ordered: [] },
});

export const hunting: Hunting = huntingFor(HUNTERS_MAX);
type Hunting = StockFeature<ReturnType<typeof callsFor>>;

/** Builds the feature with room for `huntersMax` hunters in a region. */
export function huntingFor(huntersMax: number): Hunting {
  return stockFeature('hunting', callsFor(huntersMax));
}

function callsFor(huntersMax: number) {
  return region
    .commands({
      /** Returns how many of this kind the player has killed in this region. */
      hunt: call(
        { takes: { quarry: killed.quarry }, returns: killed, refuses: ['unknown-quarry', 'too-soon', 'region-full'] },
        ({ hunters, untold, player, now, trySend }, { quarry }) => {
          if (!Object.hasOwn(quarries, quarry)) return reject('unknown-quarry');
          const known = hunters.get(player);
          if (known === undefined && hunters.count >= huntersMax) return reject('region-full');
          const { kills, readyAtMs } = known ?? { kills: [], readyAtMs: 0 };
          if (readyAtMs > now) return reject('too-soon');
          const before = kills.find((each) => each.quarry === quarry)?.count ?? 0;
          const others = kills.filter((each) => each.quarry !== quarry);
          const newest = { quarry, count: before + 1 };
          hunters.put({ player, kills: [...others, newest], readyAtMs: now + (quarries[quarry] ?? 0) });
          const isTold = (hunter: number, all: typeof kills): boolean =>
            all.every((each) => trySend('counted', { player: hunter, ...each }));
          if (!isTold(player, [newest])) {
            untold.put({ player });
            return newest;
          }
          for (const { player: hunter } of untold.oldest(RESENT_PER_KILL_MAX)) {
            if (!isTold(hunter, hunters.get(hunter)?.kills ?? [])) break;
            untold.delete(hunter);
          }
          return newest;
        },
      ),
    })
    .queries({
      /** Returns the player's kills in this region. */
      mine: call(
        { returns: t.list(t.object(killed), KINDS_MAX) },
        ({ hunters, player }) => hunters.get(player)?.kills ?? [],
      ),
    });
}
