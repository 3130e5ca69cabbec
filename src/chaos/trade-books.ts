// What traders ask and are answered, as three histories that a checker can explain: gold, items and names.
//
// `traders.ts` has each call noted here. One call may say something in two histories.
import type { Note } from '../crowd/player.ts';
import type { HoldingsView } from '../wire/calls/calls.ts';
import type { Gift, GoldLeft } from '../system/trade.ts';
import type { Entry, Recorder } from './recorder.ts';

/** How one call stands in one history. */
interface Line {
  readonly entry: Entry;
  /** An answer in the terms of the history's model. */
  read?(value: unknown): unknown;
  /** Rejections that say something there, and how they are called there. */
  readonly refusals?: Readonly<Record<string, string>>;
}

/** `isSharded`: between two shards of the economy a gift leaves the one before it is in the other. */
export function tradeBooks(recorder: Recorder, isSharded: boolean): Note {
  // By player, the name that they were last told is theirs.
  const claimed = new Map<number, string>();
  return ({ player, call, args }) => {
    const about = call === 'names.release' ? { name: claimed.get(player) } : args;
    const lines = linesOf(String(player), call, about, isSharded);
    const answered = lines.map(({ entry, read, refusals = {} }, place) => {
      // A process has one operation under way in a history.
      return recorder.asks(`${player}${'+'.repeat(place)}`, entry, {
        read: ({ value }) => read?.(value),
        reasonOf: ({ reason }) => refusals[reason],
      });
    });
    return (outcome) => {
      if (call === 'names.claim' && outcome.kind === 'done') claimed.set(player, nameIn(args));
      // Until the second shard opens, a gift names a log position. Its two halves can't both claim that.
      const isHalved = isSharded && call === 'trade.give' && outcome.kind === 'done';
      for (const each of answered) each(isHalved ? { kind: 'done', value: outcome.value } : outcome);
    };
  };
}

function linesOf(player: string, call: string, args: unknown, isSharded: boolean): readonly Line[] {
  switch (call) {
    case 'holdings.mine':
      return [
        // Accounts of one log are judged together, those of several each for itself.
        {
          entry: { book: 'gold', f: 'read', ...(isSharded && { key: player }), value: player },
          read: (mine) => (mine as HoldingsView).gold,
        },
        {
          entry: { book: 'items', f: 'inventory', key: player },
          read: (mine) => (mine as HoldingsView).items.map(({ id }) => id),
        },
      ];
    case 'trade.give':
      return linesOfGift(player, args as Gift, isSharded);
    case 'names.owner':
      return [
        {
          entry: { book: 'names', f: 'owner', key: nameIn(args) },
          read: (owner) => (owner as { readonly player: number | null }).player,
        },
      ];
    case 'names.claim':
      return [
        {
          entry: { book: 'names', f: 'create', key: nameIn(args), value: { to: player } },
          refusals: { 'name-taken': 'exists' },
        },
      ];
    case 'names.release':
      return [
        {
          entry: { book: 'names', f: 'destroy', key: nameIn(args), value: { from: player } },
          refusals: { 'no-name': 'absent' },
        },
      ];
    default:
      return [];
  }
}

function nameIn(args: unknown): string {
  return (args as { readonly name: string }).name;
}

function linesOfGift(
  from: string,
  { to: taker, gold: amount, items: [item] }: Gift,
  isSharded: boolean,
): readonly Line[] {
  const to = String(taker);
  if (item === undefined) {
    const gives = {
      read: (left: unknown) => ({ left: (left as GoldLeft).gold }),
      refusals: { 'not-enough-gold': 'not-enough-gold' },
    };
    if (!isSharded) return [{ ...gives, entry: { book: 'gold', f: 'transfer', value: { from, to, amount } } }];
    return [
      { ...gives, entry: { book: 'gold', f: 'withdraw', key: from, value: { from, amount } } },
      { entry: { book: 'gold', f: 'deposit', key: to, value: { to, amount } } },
    ];
  }
  const [key, refusals] = [String(item), { 'not-yours': 'not-yours' }];
  if (!isSharded) return [{ refusals, entry: { book: 'items', f: 'transfer', key, value: { from, to } } }];
  return [
    { refusals, entry: { book: 'items', f: 'destroy', key, value: { from } } },
    { entry: { book: 'items', f: 'create', key, value: { to } } },
  ];
}
