// Gifts: the studio sends text, gold and items to many players at once. The goods are created when a player takes them.
//
// Operators send gifts, and players take them. Guarantee: linearizable, in the log of `holdings`.
// 1. A few entries list the recipients as bits, and the last entry opens the gift. Nobody sees it before that, even
//    after a crash.
// 2. Nothing more is written until a player takes the gift. That clears their bit, so each player takes it once.
import {
  call,
  type ContextOf,
  feature,
  type ObjectOf,
  reject,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import { GOLD_MAX } from '../wire/calls/calls.ts';
import type { Stacks } from '../wire/economy/goods.ts';
import type { Catalogue } from '../wire/economy/item-catalogue.ts';
import {
  countPlayers,
  hasPlayer,
  partOf,
  PARTS_MAX,
  playerBits,
  playersIn,
  setPart,
  withoutPlayer,
} from '../wire/player-sets.ts';
import { KIND_MAX } from '../world/ledger/ledger.ts';
import {
  type CarriedGoods,
  catalogueGoods,
  hasStacks,
  PLAIN_GOODS,
  type PlainFeature,
  type WithoutCatalogue,
} from './carried-goods.ts';
import { mintGoods, sortByCatalogue } from './new-goods.ts';
import { WrittenRows } from '../authoring/core/rows.ts';
import { lostNumbers } from '../world/rewinds/lost-numbers.ts';

const DAY_MS = 86_400_000;
/** An unopened gift is deleted after this time, so a second person has this long to confirm it. */
export const ADDRESSED_MS: number = 7 * DAY_MS;
const DAYS_MAX = 365;
/** Only this many gifts can exist at once, because each player's query checks them all. */
export const GIFTS_MAX = 50;
/** One query lists at most this many recipients. */
export const RECEIVERS_LISTED_MAX = 10_000;
const ITEMS_MAX = 10;
const TEXT_MAX = 400;

const number = { gift: t.int(1) };
const addressing = { list: t.text(1, 64), parts: t.list(t.object(setPart), PARTS_MAX) };

function columnsOf(goods: CarriedGoods) {
  const kinds = t.list(t.text(1, KIND_MAX), ITEMS_MAX);
  /** Each recipient gets this content. `items` lists their kinds. */
  const content = { text: t.text(TEXT_MAX), gold: t.int(0, GOLD_MAX), items: kinds, ...goods.stacks };
  const shown = { ...number, ...content, endsAtMs: t.int };
  /** `waitsMs` is the time since the last change of an unopened gift. */
  const sent = { ...shown, isOpen: t.flag, players: t.int, left: t.int, waitsMs: t.int };
  const items = t.list(t.object({ id: t.int, kind: t.text(KIND_MAX), ...goods.props }), ITEMS_MAX);
  return { content, shown, sent, taken: { gold: t.int, items, ...goods.stacks } };
}

/** Only a world with a catalogue reports `stacks`. */
export type SentGift = WithoutCatalogue<ObjectOf<ReturnType<typeof columnsOf>['sent']>> & { readonly stacks?: Stacks };

function officeOf(goods: CarriedGoods) {
  return feature('linearizable', {
    holdings: goods.holdings,
    /** `list` is the sender's name for a gift, so an interrupted command can resume. `atMs` is its last change. */
    gifts: table({
      gift: t.id,
      list: t.text(1, 64).unique,
      isOpen: t.flag,
      ...columnsOf(goods).content,
      players: t.int,
      atMs: t.int,
      endsAtMs: t.time,
    }),
    /** Holds the players who can still take each gift. */
    receivers: table({ gift: t.int.key.index, part: t.int.key, players: playerBits }),
  });
}

type Calls = ReturnType<typeof callsOf>;
type Office = ContextOf<ReturnType<typeof officeOf>>;
type Gift = ReturnType<Office['gifts']['insert']>;

// oxlint-disable-next-line eslint/max-lines-per-function -- a feature is one expression
function callsOf(goods: CarriedGoods) {
  const { content, shown, sent, taken } = columnsOf(goods);
  return officeOf(goods)
    .commandsBy('operator', {
      /** Adds some of the recipients. Players don't see the gift yet. */
      address: call(
        {
          takes: addressing,
          returns: { ...number, players: t.int, isOpen: t.flag },
          refuses: ['too-many-gifts'],
        },
        ({ gifts, receivers, now, here }, { list, parts }) => {
          const [known] = gifts.by('list', list);
          if (known?.isOpen === true) return known;
          if (known === undefined && gifts.count >= GIFTS_MAX) return reject('too-many-gifts');
          WrittenRows.skipIds(gifts, lostNumbers(here));
          const { gift, players: before } =
            known ??
            gifts.insert({
              list,
              isOpen: false,
              text: '',
              gold: 0,
              items: [],
              players: 0,
              atMs: now,
              endsAtMs: now + ADDRESSED_MS,
            });
          let players = before;
          for (const { part, players: these } of parts) {
            const former = receivers.get({ gift, part });
            players += countPlayers(these) - (former === undefined ? 0 : countPlayers(former.players));
            receivers.put({ gift, part, players: these });
          }
          return gifts.update(gift, { players, atMs: now });
        },
      ),
      /** Opens the gift. `players` must equal the number of recipients that were added. */
      open: call(
        {
          takes: { ...number, players: t.int(1), ...content, days: t.int(1, DAYS_MAX) },
          refuses: ['no-such-gift', 'already-open', 'not-complete', 'nothing-in-it', ...goods.kindRefusals],
        },
        ({ holdings, gifts, now }, { gift, players, days, ...given }) => {
          const known = gifts.get(gift);
          if (known === undefined) return reject('no-such-gift');
          if (known.isOpen) return reject('already-open');
          if (known.players !== players) return reject('not-complete');
          if (given.text === '' && given.gold === 0 && given.items.length === 0 && !hasStacks(given))
            return reject('nothing-in-it');
          const sorted = goods.hasCatalogue ? sortByCatalogue(holdings, given) : given;
          if ('reason' in sorted) return sorted;
          gifts.update(gift, { ...given, isOpen: true, atMs: now, endsAtMs: now + days * DAY_MS });
        },
      ),
      /** Players who have taken it keep what they have. */
      withdraw: call({ takes: number, refuses: ['no-such-gift'] }, (state, { gift }) => {
        const known = state.gifts.get(gift);
        if (known === undefined) return reject('no-such-gift');
        end(state, known);
      }),
    })
    .queriesBy('operator', {
      /** Lists all gifts. `left` counts the players who can still take one. */
      sent: call({ returns: t.list(t.object(sent), GIFTS_MAX) }, ({ gifts, receivers, now }) =>
        [...gifts].map((gift) => ({
          ...gift,
          waitsMs: gift.isOpen ? 0 : Math.max(0, now - gift.atMs),
          left: receivers.by('gift', gift.gift).reduce((sum, { players }) => sum + countPlayers(players), 0),
        })),
      ),
      /**
       * Lists the first `max` players who can still take a gift. `players` counts all recipients, and is 0 if the gift
       * doesn't exist.
       */
      receivers: call(
        {
          takes: { ...number, max: t.int(1, RECEIVERS_LISTED_MAX) },
          returns: { players: t.int, first: t.list(t.int, RECEIVERS_LISTED_MAX) },
        },
        ({ gifts, receivers }, { gift, max }) => {
          const parts = receivers.by('gift', gift).toSorted((a, b) => a.part - b.part);
          return {
            players: gifts.get(gift)?.players ?? 0,
            first: parts.values().flatMap(playersIn).take(max).toArray(),
          };
        },
      ),
    })
    .queriesBy('service', {
      /** Returns the gift whose receivers `address` would change, or 0. */
      changedBy: call({ takes: addressing, returns: { gift: t.int } }, ({ gifts, receivers }, { list, parts }) => {
        const [known] = gifts.by('list', list);
        if (known === undefined || known.isOpen) return { gift: 0 };
        const isSame = parts.every(({ part, players }) =>
          receivers.get({ gift: known.gift, part })?.players.every((byte, place) => byte === players[place]),
        );
        return { gift: isSame ? 0 : known.gift };
      }),
    })
    .commands({
      /** Gives the player the gift's content, once. */
      take: call(
        {
          takes: number,
          returns: taken,
          refuses: ['no-such-gift', 'not-open', 'too-much-gold', 'too-many-items', ...goods.mintRefusals],
          spends: () => ({}),
        },
        ({ holdings, gifts, receivers, player }, { gift }) => {
          const [known, receiver] = [gifts.get(gift), receivers.get({ gift, part: partOf(player) })];
          if (known?.isOpen !== true || receiver === undefined || !hasPlayer(receiver.players, player))
            return reject('no-such-gift');
          const made = mintGoods(goods, holdings, player, known);
          if ('reason' in made) return made;
          receivers.update({ gift, part: receiver.part }, { players: withoutPlayer(receiver.players, player) });
          return { ...made, items: holdings.kindsOf(made.items) };
        },
      ),
    })
    .queries({
      /** Lists the gifts that the player can take now, oldest first. */
      mine: call({ returns: t.list(t.object(shown), GIFTS_MAX) }, ({ gifts, receivers, player }) =>
        [...gifts].filter(({ gift, isOpen }) => {
          const receiver = isOpen ? receivers.get({ gift, part: partOf(player) }) : undefined;
          return receiver !== undefined && hasPlayer(receiver.players, player);
        }),
      ),
    })
    .at('gifts.endsAtMs', end);
}

export const gifts = stockFeature('gifts', callsOf(PLAIN_GOODS)) as unknown as PlainFeature<Calls>;

/** Returns the version for worlds with a catalogue. Its gifts also carry stacks. */
export function catalogueGifts(catalogue?: Catalogue): StockFeature<Calls> {
  return stockFeature('gifts', callsOf(catalogueGoods(catalogue)));
}

function end({ gifts, receivers }: Pick<Office, 'gifts' | 'receivers'>, { gift }: Gift): void {
  for (const { part } of receivers.by('gift', gift)) receivers.delete({ gift, part });
  gifts.delete(gift);
}
