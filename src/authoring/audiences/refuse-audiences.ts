// Refuses a use of `.shownTo` or `.sight` that couldn't keep its secret.
//
// `world()` asks once for all its features.
import { InvalidInputError } from '../../base/errors.ts';
import type { AnyColumn, Trait } from '../../wire/columns.ts';
import { namesPlayers } from '../../wire/personal-marks.ts';
import { formOf, isScalarForm } from '../../wire/schema.ts';
import { GROUP_BYTES_MAX, GROUPS_MAX } from '../../wire/space/audiences.ts';
import type { FeaturePlan, SomeFeature } from '../core/plan.ts';
import { type Table, isTable } from '../core/table.ts';

/** Throws `InvalidInputError` with a sentence for the author. */
export function refuseAudiences(features: Readonly<Record<string, SomeFeature>>): void {
  const plans = Object.entries(features).map(([name, { '~plan': plan }]) => ({ name, plan }));
  const [first, second] = plans.flatMap(({ name, plan }) => (plan.sight ?? []).map(() => name));
  if (second !== undefined)
    throw new InvalidInputError(`"${first}" and "${second}" both call .sight, but a world has one: join the two rules`);
  for (const { name, plan } of plans) {
    if (plan.sight !== undefined) refuse(`"${name}" has .sight`, featureFault(plan));
    for (const [table, part] of Object.entries(plan.parts))
      if (isTable(part) && part.audience !== undefined)
        refuse(`${name}.${table} has .shownTo`, featureFault(plan) ?? tableFault(part, part.audience));
  }
}

function refuse(subject: string, fault: string | undefined): void {
  if (fault !== undefined) throw new InvalidInputError(`${subject}, ${fault}`);
}

function featureFault(plan: FeaturePlan): string | undefined {
  return plan.guarantee === 'regional' ? undefined : `but the feature is ${plan.guarantee}: make it regional`;
}

function tableFault({ columns }: Table, audience: string): string | undefined {
  const has = (trait: Trait): boolean => Object.values(columns).some((each) => each['~column'].traits.includes(trait));
  if (!has('seen')) return 'but players see none of its columns: write .seen behind one';
  if (has('blocks')) return 'but every client must know what blocks its steps: move .blocks to another table';
  if (!has('place')) return 'but its rows follow their players: hide the player with .sight, or use a query';
  const column = Object.hasOwn(columns, audience) ? columns[audience] : undefined;
  if (column !== undefined && holdsAudience(column)) return undefined;
  return `but "${audience}" holds no audience: use t.player, t.text(${GROUP_BYTES_MAX}), or a list of up to ${GROUPS_MAX} of these`;
}

/** A plain number might be a clan's ID, and would then show the row to the player with that number. */
function holdsAudience({ '~column': { schema, personal } }: AnyColumn): boolean {
  let form = formOf(schema);
  if (form.kind === 'optional') form = form.of;
  if (form.kind === 'list' && form.max <= GROUPS_MAX) form = form.of;
  if (!isScalarForm(form)) return false;
  switch (form.kind) {
    case 'integer':
      return personal !== undefined && namesPlayers(personal);
    case 'word':
      return form.words.every((word) => word.length <= GROUP_BYTES_MAX);
    case 'text':
      return form.max <= GROUP_BYTES_MAX;
    case 'flag':
      return false;
  }
}
