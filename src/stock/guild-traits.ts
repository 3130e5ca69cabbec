// Declares the personal rows, the giving command and the staff roles of `guilds`.
import { keyedRow, type PersonalRules, PLAYER_MARK } from '../world/hooks/personal-rules.ts';
import type { StockTraits } from '../world/hooks/stock-traits.ts';
import type { Table } from '../world/tables/table.ts';
import type { RowEdit } from '../wire/personal.ts';
import { heirOf } from './guild-heirs.ts';
import { goodsInRows, rightToReturn } from './held-goods.ts';
import { sumOf, type Treasury } from './guild-treasury.ts';

type MemberRow = { readonly player: number; readonly guild: number; readonly isOfficer: boolean };

const personal: PersonalRules = {
  tables: {
    guild_members: { marks: { player: PLAYER_MARK } },
    invitations: { marks: { player: PLAYER_MARK } },
    guilds: { marks: {} },
  },
  // A guild's name belongs to all its members, so only the erasure of the last member blanks it.
  rowsOf(player, _state, tables) {
    const members = tables.get('guild_members');
    const guild = (members?.get(player) as { readonly guild: number } | undefined)?.guild ?? 0;
    return keyedRow(tables.get('guilds'), guild, () =>
      members?.count('guild', guild) === 1 ? { name: `#${guild}` } : {},
    );
  },
  // As in `registrar`, the player leaves, and a leader hands the guild over first. The last member stays.
  retiredRowsOf(player, tables) {
    const [members, guilds] = [tables.get('guild_members') as Table<MemberRow> | undefined, tables.get('guilds')];
    const guild = members?.get(player)?.guild ?? 0;
    if (members === undefined || members.count('guild', guild) < 2) return [];
    const isLeader = (guilds?.get(guild) as { readonly leader: number } | undefined)?.leader === player;
    const heir = heirOf({ members }, { guild, player, rank: isLeader ? 'leader' : 'member' });
    const editOf = (of: string, key: number, set: RowEdit['set']) => ({ of, key, row: {}, erased: { was: {}, set } });
    const handOver =
      heir === undefined
        ? []
        : [editOf('guilds', guild, { leader: heir }), editOf(members.name, heir, { isOfficer: true })];
    return [...handOver, editOf(members.name, player, null)];
  },
};

export const guildTraits: StockTraits = {
  heldGoods: goodsInRows({
    table: 'guilds',
    holds: ({ treasury }: { readonly treasury: Treasury }) => sumOf(treasury) > 0,
    goods: ['gold in 1 treasury', 'gold in # treasuries'],
    advice: 'Run `bluemarble feature close guilds.deposit --why closing`, and have the guilds withdraw their gold',
    needsOwners: true,
  }),
  skipsLostNumbers: true,
  personal,
  giving: ['guilds.deposit'],
  staffRights: [{ role: 'support', does: 'read totals', calls: 'guilds.audit' }, rightToReturn('guilds')],
};
