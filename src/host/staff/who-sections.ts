// Defines the sections that `bluemarble player who` and the dashboard show about a player.
//
// Each section is a query and a formatter for its answer. To add one, add a line to the list. Use `ofPlayer` for a call
// that the player could make, or `ofStaff` for an operator's call. A section that names a stock feature in `needs` is
// left out of a world without that feature.
import { type AccountCharacters, CHARACTERS_OF } from '../../wire/accounts/character-calls.ts';
import type { HoldingsView } from '../../wire/calls/calls.ts';
import type { ItemsView } from '../../wire/economy/goods.ts';
import { count, grouped, untilWhen } from '../core/lines.ts';
import type { AnswerOf, ArgsOf, CallName, PlayerQuery } from './operator-calls.ts';

const KINDS_SHOWN_MAX = 4;
const PROPS_SHOWN_MAX = 4;
const ORDERS_SHOWN_MAX = 3;
/** The list also has entries for ended sessions, which aren't punishments. */
const PUNISHMENTS: readonly string[] = ['ban', 'mute', 'hold'];

export interface About {
  readonly player: number;
  readonly nowMs: number;
}

export interface Section {
  /** The section's label, and its key in the JSON output. */
  readonly title: string;
  readonly call: CallName;
  /** The stock feature that the section is about. It's absent for the system's features, which every world has. */
  readonly needs?: string;
  /** Whether it is asked as the player. */
  readonly isAsPlayer: boolean;
  args(player: number): ArgsOf<CallName>;
  /**
   * Formats the answer, or returns an empty string if there is nothing to show. The caller must escape players' text.
   */
  words(value: unknown, about: About): string;
}

export const sections: readonly Section[] = [
  ofPlayer('holdings', 'holdings.mine', noArgs, holdingsWords),
  needing(
    'mail',
    ofPlayer('letters', 'mail.mine', noArgs, (letters, { player }) => {
      const received = letters.filter(({ to }) => to === player);
      const sent = letters.length - received.length;
      const full = received.filter(hasGoods).length;
      return listed([
        received.length > 0 && `${received.length} in the letterbox${full === 0 ? '' : `, ${full} with goods`}`,
        sent > 0 && `${sent} sent that nobody has taken`,
      ]);
    }),
  ),
  needing(
    'land',
    ofPlayer('land', 'land.mine', noArgs, (parcels) => {
      const forSale = parcels.filter(({ gold }) => gold > 0).length;
      return parcels.length === 0
        ? ''
        : `${count(parcels.length, 'parcel')}${forSale === 0 ? '' : `, ${forSale} for sale`}`;
    }),
  ),
  needing(
    'guilds',
    ofPlayer('guild', 'guilds.of', onlyPlayer, (found) =>
      found === null ? '' : `${found.member.rank} of ${found.guild.name}`,
    ),
  ),
  needing(
    'purchases',
    ofStaff('purchases', 'purchases.of', (player) => ({ player, before: null }), purchaseWords),
  ),
  ofStaff('bans', 'moderation.list', onlyPlayer, (list, { nowMs }) => {
    const inForce = list.filter(
      ({ kind, untilMs }) => PUNISHMENTS.includes(kind) && (untilMs === null || untilMs > nowMs),
    );
    return inForce.map(({ kind, reason, untilMs }) => `${kind} ${untilWhen(untilMs)}: ${reason}`).join('; ');
  }),
  needing(
    'reports',
    ofStaff('reports', 'cases.about', onlyPlayer, (cases) => {
      const open = cases.filter(({ isOpen }) => isOpen).length;
      return listed([
        open > 0 && `${count(open, 'case')} open`,
        cases.length > open && `${count(cases.length - open, 'case')} closed`,
      ]);
    }),
  ),
  ofStaff('characters', CHARACTERS_OF, onlyPlayer, ({ account, characters }: AccountCharacters) => {
    const all = characters.map(({ player, deletedAtMs }) => `#${player}${deletedAtMs === null ? '' : ' (deleted)'}`);
    return all.length === 1 ? '' : `${all.join(', ')}; #${account} has the account's log-ins`;
  }),
  ofStaff('log-ins', 'proofs.of', onlyPlayer, ({ hasPassword, identities, devices }) =>
    [
      ...(hasPassword ? ['password'] : []),
      ...identities.map(({ issuer }) => issuer),
      ...(devices.length === 0 ? [] : [count(devices.length, 'device')]),
    ].join(', '),
  ),
];

function needing(needs: string, section: Section): Section {
  return { ...section, needs };
}

function ofPlayer<Name extends PlayerQuery>(
  title: string,
  call: Name,
  args: (player: number) => ArgsOf<Name>,
  words: (value: AnswerOf<Name>, about: About) => string,
): Section {
  return { title, call, isAsPlayer: true, args, words };
}

/** Builds a section from an operator's call about the player. */
function ofStaff<Name extends CallName>(
  title: string,
  call: Name,
  args: (player: number) => ArgsOf<Name>,
  words: (value: AnswerOf<Name>, about: About) => string,
): Section {
  return { title, call, isAsPlayer: false, args, words };
}

function noArgs(): null {
  return null;
}

function onlyPlayer(player: number): { readonly player: number } {
  return { player };
}

function holdingsWords(view: HoldingsView | ItemsView): string {
  const { gold, goldLocked, items } = view;
  const aside = goldLocked === 0 ? '' : ` and ${grouped(goldLocked)} set aside`;
  const plain = `${grouped(gold)} gold${aside}, ${count(items.length, 'item')}${items.length === 0 ? '' : `: ${kindsOf(items)}`}`;
  if (!('stacks' in view)) return plain;
  const stacks = view.stacks.map(({ kind, count: free, locked }) => {
    return `${grouped(free)} × ${kind}${locked === 0 ? '' : ` and ${grouped(locked)} set aside`}`;
  });
  const worn = view.items.flatMap(({ kind, slot }) => (slot === null ? [] : [`${kind} (${slot})`]));
  return listed([
    plain,
    stacks.length > 0 && stacks.join(', '),
    worn.length > 0 && `equipped: ${worn.join(', ')}`,
    `bag ${view.bag.used} of ${view.bag.size}`,
    propsOf(view.items),
  ]);
}

/** `sword 7 (bonus 9, cursed), ring 9 (element "fire") and 3 more in --json`. Equipped items come first. */
function propsOf(items: ItemsView['items']): string | false {
  const wornFirst = items.toSorted((one, other) => Number(one.slot === null) - Number(other.slot === null));
  const all = wornFirst.flatMap(({ id, kind, props }) => {
    // Values such as 0, false and an empty text are left out.
    const set = Object.entries(props).filter(([, value]) => Boolean(value));
    const words = set.map(([name, value]) => (value === true ? name : `${name} ${JSON.stringify(value)}`));
    return words.length === 0 ? [] : [`${kind} ${id} (${words.join(', ')})`];
  });
  const more = all.length > PROPS_SHOWN_MAX ? ` and ${grouped(all.length - PROPS_SHOWN_MAX)} more in --json` : '';
  return all.length > 0 && `properties: ${all.slice(0, PROPS_SHOWN_MAX).join(', ')}${more}`;
}

/** `owes 400 gems; order 12, gems_550 at stripe: refunded (disputed); 3 more in --json`. */
function purchaseWords({ orders, debts }: AnswerOf<'purchases.of'>): string {
  const newest = orders.slice(0, ORDERS_SHOWN_MAX).map(({ order, product, store, state, reason }) => {
    return `order ${order}, ${product} at ${store}: ${state}${reason === null ? '' : ` (${reason})`}`;
  });
  return listed([
    debts.length > 0 && `owes ${debts.map(({ kind, count: owed }) => `${grouped(owed)} ${kind}`).join(', ')}`,
    ...newest,
    orders.length > newest.length && `${orders.length - newest.length} more in --json`,
  ]);
}

function hasGoods(letter: { gold: number; items: readonly unknown[]; stacks?: readonly unknown[] }): boolean {
  return letter.gold + letter.items.length + (letter.stacks?.length ?? 0) > 0;
}

/** `12 rope, 9 lantern and 10 others` */
function kindsOf(items: readonly { readonly kind: string }[]): string {
  const kinds = [...Map.groupBy(items, ({ kind }) => kind)].toSorted(([, one], [, other]) => other.length - one.length);
  const shown = kinds
    .slice(0, KINDS_SHOWN_MAX)
    .map(([kind, all]) => (all.length === 1 ? kind : `${all.length} ${kind}`));
  const others = kinds.slice(KINDS_SHOWN_MAX).reduce((sum, [, all]) => sum + all.length, 0);
  return `${shown.join(', ')}${others === 0 ? '' : ` and ${count(others, 'other')}`}`;
}

function listed(parts: readonly (string | false)[]): string {
  return parts.filter((part) => part !== false).join('; ');
}
