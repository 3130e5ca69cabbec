// Refuses a use of `.ownedBy` or `{ owner }` that couldn't work with shards.
//
// `world()` asks for each feature, so a world with one log is refused alike.
import { InvalidInputError } from '../../base/errors.ts';
import type { Columns } from '../../wire/columns.ts';
import { storedTables } from '../core/part-kind.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { partNamed } from '../core/push.ts';
import type { Table } from '../core/table.ts';
import { refusePerRealm } from './per-realm.ts';

/** Throws `InvalidInputError` with a sentence for the author. */
export function refuseOwners(feature: string, plan: FeaturePlan): void {
  refusePerRealm(feature, plan);
  const refuse = (subject: string, fault: string | undefined): void => {
    const first = featureFault(plan) ?? fault;
    if (first !== undefined) throw new InvalidInputError(`${subject} has an owner, ${first}`);
  };
  for (const [name, table] of storedTables(plan))
    if (table.owner !== undefined) refuse(`${feature}.${name}`, tableFault(table, table.owner));
  for (const { from, event, owner } of plan.taken)
    if (owner !== undefined)
      refuse(`${feature} on ${event}`, ownerFault(partNamed(from?.parts ?? {}, event, 'event'), owner));
}

function featureFault(plan: FeaturePlan): string | undefined {
  if (plan.guarantee !== 'linearizable') return `but its feature is ${plan.guarantee}: make the feature linearizable`;
  return plan.saved === undefined ? undefined : 'but its feature has .savedAs: move it to another feature';
}

function ownerFault(columns: Columns, owner: string): string | undefined {
  const column = Object.hasOwn(columns, owner) ? columns[owner]?.['~column'] : undefined;
  if (column?.personal?.kind === 'player' && !column.traits.includes('optional')) return undefined;
  return `but "${owner}" doesn't always hold a player: name a t.player column without .optional`;
}

function tableFault({ columns, found }: Table, owner: string): string | undefined {
  for (const [name, { '~column': column }] of Object.entries(columns)) {
    if (name === owner && !column.traits.includes('key'))
      return `who must be part of its key: write ${owner}: t.player.key, and find rows by all key columns`;
    if (column.traits.includes('unique')) return `so no log could keep "${name}" unique: use a table without an owner`;
    if (column.schema.form === undefined) return `but the raw bytes in "${name}" can't travel: use another column`;
  }
  const [index] = Object.keys(found);
  if (index === undefined) return ownerFault(columns, owner);
  return `but the index "${index}" would search all players: write .index({ ${index}: ['${owner}', …] })`;
}
