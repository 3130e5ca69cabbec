// Refuses a bag column that couldn't keep its goods safe.
//
// `world()` asks for each feature.
import { InvalidInputError } from '../../base/errors.ts';
import { refuseNewCode } from '../../base/former-code.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { type Table, isTable } from '../core/table.ts';
import { bagColumnsOf, hasHeir } from '../goods/row-bags.ts';
import { guildFault } from './guild-tables.ts';
import { strandingRisks } from './stranding-risks.ts';

/** Throws `InvalidInputError` with a sentence for the author. */
export function refuseBags(feature: string, plan: FeaturePlan): void {
  for (const [name, part] of Object.entries(plan.parts)) {
    if (!isTable(part)) continue;
    for (const column of bagColumnsOf(part.columns)) {
      const fault =
        faultOf(plan, part, column) ?? guildFault(plan, part.columns, column) ?? optionFault(plan, part, column);
      if (fault !== undefined) throw new InvalidInputError(`${feature}.${name}.${column} is a bag, ${fault}`);
    }
  }
  const [risk] = strandingRisks(feature, plan);
  if (risk !== undefined) refuseNewCode(risk);
}

function faultOf(plan: FeaturePlan, { columns, owner }: Table, column: string): string | undefined {
  const traits = columns[column]?.['~column'].traits ?? [];
  const { guarantee, parts, saved } = plan;
  if (guarantee !== 'linearizable' && guarantee !== 'regional')
    return `but its feature is ${guarantee}: make the feature linearizable or regional`;
  if (saved !== undefined) return 'but its feature has .savedAs: move the table to another feature';
  if (owner !== undefined) return "whose goods stay in the economy's first shard: remove .ownedBy";
  if (traits.includes('key') || traits.includes('default')) return 'which the world fills: remove .key and .default';
  const hasGoods = Object.values(parts).some((part) => 'catalogue' in part);
  return hasGoods ? undefined : "so its feature needs the result of holdings.with(): add that to the feature's parts";
}

function optionFault(plan: FeaturePlan, { columns }: Table, column: string): string | undefined {
  const facts = columns[column]?.['~column'];
  if (facts === undefined || !hasHeir(facts)) return undefined;
  const { bagOwner: owner, bagHeir: heir } = facts;
  const isPlayer = (name: string): boolean => columns[name]?.['~column']?.personal?.kind === 'player';
  if (owner !== undefined && (!isPlayer(owner) || columns[owner]?.['~column'].traits.includes('optional') === true))
    return `whose owner can't be ${JSON.stringify(owner)}: name a t.player column of its table, without .optional`;
  if (heir !== undefined && plan.guarantee !== 'regional')
    return "whose row can't end with goods in a linearizable feature: remove the option heir";
  if (heir === undefined || heir === null) return undefined;
  if (!isPlayer(heir))
    return `whose heir can't be ${JSON.stringify(heir)}: name a t.player column of its table, or write null`;
  return (owner ?? heir) === heir
    ? undefined
    : "whose heir would get its owner's untradeable goods: remove one of the options";
}
