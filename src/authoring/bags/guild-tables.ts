// Finds the tables whose bags belong to guilds, and has the rule that passes such a row on.
//
// `guild-bags.ts` runs the rule, and `refuse-bags.ts` asks for faults.
import type { Columns } from '../../wire/columns.ts';
import { isBag } from '../../wire/economy/bags.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { having, isTable } from '../core/table.ts';
import { bagFactsOf } from '../goods/row-bags.ts';
import { claimKeepersIn } from '../mirrors/mirror-source.ts';
import { handOver } from './heirs.ts';

export interface GuildTable {
  readonly part: string;
  /** Names the feature's part with the goods. It's `undefined` in a region, which can't move them itself. */
  readonly goods: string | undefined;
  /** This field and the next two name columns. */
  readonly guild: string;
  readonly bags: readonly string[];
  readonly heirs: readonly string[];
  /** The guild's column is optional, so the row outlives its guild. */
  readonly stays: boolean;
}

interface WrittenRows {
  update(key: unknown, changes: object): unknown;
  delete(key: unknown): unknown;
}

export function guildTablesOf({ parts, guarantee }: FeaturePlan): readonly GuildTable[] {
  const [goods] = Object.entries(parts).find(([, part]) => 'catalogue' in part) ?? [];
  return Object.entries(parts).flatMap(([part, table]) => {
    const bags = isTable(table) ? bagFactsOf(table.columns) : undefined;
    const guild = bags?.values().next().value?.bagGuild;
    if (!isTable(table) || bags === undefined || typeof guild !== 'string') return [];
    return {
      part,
      goods: guarantee === 'regional' ? undefined : goods,
      guild,
      bags: [...bags.keys()],
      heirs: [...bags.values()].flatMap(({ bagHeir }) => bagHeir ?? []),
      stays: having(table, 'optional').includes(guild),
    };
  });
}

/** Gives a row's goods to its guild's last leader. In a region, the row's end does that, as with any heir. */
export function passOn(context: object, table: GuildTable, row: AnyRow, heir: number): void {
  const parts = context as Readonly<Record<string, unknown>>;
  const rows = parts[table.part] as WrittenRows;
  if (table.goods !== undefined) {
    const means = { goods: parts[table.goods], here: parts['here'] } as Parameters<typeof handOver>[0];
    const bags = table.bags.map((column) => row[column]).filter(isBag);
    if (bags.filter((bag) => !handOver(means, bag, heir)).length > 0) return;
  }
  const heirs = Object.fromEntries(table.heirs.map((column) => [column, heir]));
  rows.update(row, table.stays ? { ...heirs, [table.guild]: null } : heirs);
  if (!table.stays) rows.delete(row);
}

/** Returns why a bag with the option `guild` couldn't pass its goods on. */
export function guildFault({ guarantee, parts }: FeaturePlan, columns: Columns, column: string): string | undefined {
  const bags = bagFactsOf(columns);
  const { bagGuild: guild, bagOwner, bagHeir, bagSize } = bags.get(column) ?? {};
  if (typeof guild !== 'string') return undefined;
  const facts = columns[guild]?.['~column'];
  const { form } = facts?.schema ?? {};
  if (
    facts === undefined ||
    (form?.kind === 'optional' ? form.of : form)?.kind !== 'integer' ||
    facts.personal !== undefined ||
    facts.traits.includes('auto')
  )
    return `whose guild can't be ${JSON.stringify(guild)}: name a t.int column of its table`;
  if (bagOwner !== undefined) return 'which a player and a guild would both own: remove one of the options';
  if (bags.values().some(({ bagGuild }) => bagGuild !== guild))
    return `whose row passes on with its guild: give all bags of the table the option guild: '${guild}'`;
  if (claimKeepersIn(parts).length === 0)
    return 'which belongs to a guild: add clans: mirror(guilds) to the parts of its feature';
  if (guarantee !== 'regional') return undefined;
  if (typeof bagHeir !== 'string')
    return `whose row can end before its guild: add a column keeper: t.player, and write goods.bag(${bagSize}, { guild: '${guild}', heir: 'keeper' })`;
  return columns[bagHeir]?.['~column'].traits.some((trait) => trait === 'key' || trait === 'unique') === true
    ? `whose heir changes when its guild ends: name a t.player column without .key or .unique`
    : undefined;
}
