// What stock features keep of players, where the columns of their tables don't say it: they are older than such marks.
//
// `find-rows.ts` and `edit-rows.ts` ask here. A feature that is written today says it by its columns (`wire/columns.ts`).
import type { PersonalMark, PersonalMarks } from '../../wire/personal-marks.ts';
import type { PersonalRow, RowEdit, RowValues } from '../../wire/personal.ts';
import type { Feature } from '../feature.ts';
import { type Chat, noteHistories } from '../../stock/chat.ts';
import type { Ledger } from '../ledger/ledger.ts';
import type { Trade } from '../../system/trade.ts';
import type { Table } from '../tables/table.ts';

/** A feature with its state. */
export interface HeldFeature {
  readonly feature: Feature;
  readonly state: unknown;
  /** The feature was removed from its log. */
  readonly isRetired?: boolean;
}

const PLAYER: PersonalMark = { kind: 'player' };
const TEXT: PersonalMark = { kind: 'text', blank: '' };

/** By table. Each names players in its key, or in columns with an index. */
const MARKS: Readonly<Record<string, PersonalMarks>> = {
  mail: { from: PLAYER, to: PLAYER, text: TEXT },
  auctions: { seller: PLAYER, bidder: PLAYER },
  guild_members: { player: PLAYER },
  invitations: { player: PLAYER },
  stashes: { player: PLAYER },
  // By `ROWS`.
  accounts: {},
  names: {},
  guilds: {},
};

/** Tables in which a row is nothing without its player. */
const GOING: ReadonlySet<string> = new Set(['proofs.identities', 'proofs.devices', 'proofs.codes', 'proofs.cautions']);

/** Whether the rows of an erased player go as a whole. */
export function areDeleted({ name }: Pick<Table, 'name'>): boolean {
  return GOING.has(name);
}

/** These features get rows when a player only enters, or when staff act. `idle-holdings.ts` judges the holdings. */
const WITHOUT_PLAY: ReadonlySet<string> = new Set([
  ...['accounts', 'proofs', 'holdings', 'restrictions'],
  ...['staff', 'looks', 'moderation', 'sanctions'],
]);

/** Whether a row of this stock feature shows that its player has played. */
export function showsPlay(feature: string): boolean {
  return !WITHOUT_PLAY.has(feature);
}

/** A sanction has a plain number for its player, because a closed call has none. */
const SANCTIONS: PersonalMarks = { player: PLAYER, note: { ...TEXT, isUnexported: true } };

/** Returns the columns that tell a row from a later one with its key. An erasure must not take a new ban for the old one. */
export function versionOf(table: Pick<Table, 'plan'>, row: RowValues): RowValues {
  return marksOf(table) === SANCTIONS ? { change: row['change'] } : {};
}

export function marksOf({ plan }: Pick<Table, 'plan'>): PersonalMarks {
  if (plan.name === 'moderation.list' && plan.isFrozen === false) return SANCTIONS;
  return MARKS[plan.name] ?? plan.personal ?? {};
}

/** All rows of one player. */
type RowsOf = (tables: ReadonlyMap<string, Table>, state: unknown, player: number) => readonly PersonalRow[];

/** By feature: what isn't found by marks. */
const ROWS: Readonly<Record<string, RowsOf>> = {
  /** The log-in name is free again. Nobody can type the one that takes its place. */
  accounts: (tables, _state, player) =>
    rowOf(tables.get('accounts'), player, ({ name }) => ({
      name: `#${player}`,
      ...(name === `#${player}` ? {} : { credential: new Uint8Array(0), nonce: '-' }),
    })),
  names: (tables, _state, player) => rowOf(tables.get('names'), player, () => null),
  /** What a guild is called belongs to all of its members. */
  guilds(tables, _state, player) {
    const [members, guilds] = [tables.get('guild_members'), tables.get('guilds')];
    const guild = (members?.get(player) as { readonly guild: number } | undefined)?.guild ?? 0;
    return rowOf(guilds, guild, () => (members?.count('guild', guild) === 1 ? { name: `#${guild}` } : {}));
  },
  holdings(_tables, state, player) {
    const { rows } = state as Ledger;
    const [balance, items] = [rows.balance(player), rows.itemsOf(player)];
    return [
      ...(balance === undefined ? [] : [{ of: 'balances', key: player, row: { ...balance } }]),
      ...items.map(({ id, kind, lockedIn }) => ({
        of: 'items',
        key: id,
        row: { item: id, kind, isLocked: lockedIn !== 0 },
      })),
    ];
  },
  trade(_tables, state, player) {
    const { offers } = state as Trade;
    return [...offers.by('from', player), ...offers.by('to', player)].map((offer) => ({
      of: 'offers',
      key: offer.offer,
      row: { ...offer },
    }));
  },
  chat: (_tables, state, player) =>
    messagesIn(state as Chat)
      .filter((message) => message.player === player)
      .map((message) => ({
        ...{ of: 'chat', key: `${message.region}/${message.number}`, row: { ...message } },
        ...(message.text === BLANK ? {} : { erased: { was: {}, set: { text: BLANK } } }),
      })),
};

/** As long as a message must be. */
const BLANK = '-';

export function stockRowsOf(feature: string, ...held: Parameters<RowsOf>): readonly PersonalRow[] {
  return Object.hasOwn(ROWS, feature) ? (ROWS[feature]?.(...held) ?? []) : [];
}

/** `blank`: the columns as they are to be once the player is erased, or `null` if the row goes. */
function rowOf(
  table: Table | undefined,
  key: number,
  blank: (row: Readonly<Record<string, unknown>>) => RowEdit['set'],
): readonly PersonalRow[] {
  const found = table?.get(key) as Readonly<Record<string, unknown>> | undefined;
  if (table === undefined || found === undefined) return [];
  const set = blank(found);
  const isSame = set !== null && Object.entries(set).every(([name, value]) => found[name] === value);
  const row = Object.fromEntries(
    Object.entries(found).filter(([name, value]) => name !== 'nonce' && !(value instanceof Uint8Array)),
  );
  return [{ of: table.name, key, row, ...(isSame ? {} : { erased: { was: {}, set } }) }];
}

function messagesIn({ region, world }: Chat): readonly Chat['region'][number][] {
  return [...region, ...[...world.values()].flat()];
}

/** Changes a row of a feature without tables. False if there is no such row. `log`: the name of the region. */
export function editStockRow({ feature, state }: HeldFeature, { of, key, set }: RowEdit, log: string): boolean {
  if (feature.name !== 'chat' || of !== 'chat' || typeof set?.['text'] !== 'string') return false;
  const chat = state as Chat;
  const text = set['text'];
  const [region, number] = String(key).split('/');
  const isMeant = (message: Chat['region'][number]): boolean =>
    message.region === region && message.number === Number(number);
  const found = messagesIn(chat).find(isMeant);
  if (found === undefined) return false;
  const edited = (history: Chat['region']): Chat['region'] =>
    history.some(isMeant) ? history.map((each) => (isMeant(each) ? { ...each, text } : each)) : history;
  noteHistories(chat);
  chat.region = edited(chat.region);
  for (const [origin, history] of chat.world) chat.world.set(origin, edited(history));
  // The archive has each message by the region in which it was said.
  if (region === log) chat.facts.note('chat', found.number, { channel: found.channel, player: found.player, text });
  return true;
}
