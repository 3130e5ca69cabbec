// Plugs `settings()` into features: its check, what rules get, and the query by which clients watch it.
//
// `part-kinds.ts` lists it. `world.ts` adds the two features behind it: see `calendar/calendar-features.ts`.
import { InvalidInputError } from '../../base/errors.ts';
import { schemaOf } from '../../wire/columns.ts';
import { CALENDAR_COPY } from '../../wire/settings/copy-calls.ts';
import type { TablesState } from '../../world/tables/of-tables.ts';
import type { PartKind } from '../core/part-kind.ts';
import type { FeaturePlan, Run } from '../core/plan.ts';
import type { CopiedCalendar } from './copy-tables.ts';
import { SettingsReader } from './settings-reader.ts';
import { settingsAmong } from './settings.ts';
import type { DeclaredSettings } from './tunables.ts';

type Context = Readonly<Record<string, Readonly<Record<string, unknown>> | undefined>>;

export const settingsKind: PartKind<DeclaredSettings> = {
  name: 'settings',
  check(_part, name, guarantee) {
    if (guarantee !== 'convergent' && guarantee !== 'tunable') return;
    throw new InvalidInputError(
      `a ${guarantee} feature has no log, so its copies couldn't agree on when "${name}" changes: ` +
        'make it regional or linearizable, or let such a feature send it the value in an event',
    );
  },
  needs: () => CALENDAR_COPY,
  open(part, name, { feature, needed, watched }) {
    const copy = needed.get(CALENDAR_COPY) as CopiedCalendar & TablesState;
    const { view } = new SettingsReader({ name, part, copy, isRegional: feature.plan.guarantee === 'regional' });
    // The copy writes a row at each start and end. That wakes the queries that have read the part.
    watched.set(name, { undoLog: copy.undoLog, readsTables: false });
    return { written: view, read: view };
  },
  staysInLog: true,
  extendPlan: (feature, plan) =>
    settingsAmong(plan.parts).reduce((former, [name, part]) => withSeenQuery(former, { feature, name, part }), plan),
};

function withSeenQuery(
  plan: FeaturePlan,
  { feature, name, part }: { readonly feature: string; readonly name: string; readonly part: DeclaredSettings },
): FeaturePlan {
  const seen = [...part.columns].filter(([, column]) => column['~column'].traits.includes('seen'));
  if (seen.length === 0) return plan;
  if (Object.hasOwn(plan.callers, name)) {
    throw new InvalidInputError(
      `clients find the .seen settings as ${feature}.${name}, and a call has that name too: rename the call`,
    );
  }
  const read = (context: object): object =>
    Object.fromEntries(seen.map(([own]) => [own, (context as Context)[name]?.[own]]));
  const query: Run = Object.assign(read, {
    answered: { value: schemaOf(Object.fromEntries(seen)), refusals: [], how: {} },
  });
  return { ...plan, queries: { ...plan.queries, [name]: query }, callers: { ...plan.callers, [name]: 'player' } };
}
