// The feature `$realms`, in which a log keeps the list of the world's realms.
//
// It joins each log once the world has a second realm, and the log's leader appends each change (`log-division.ts`).
// Rules can't read the topology instead, because copies get it at different entries, and a replay knows only the last.
import { done } from '../../base/errors.ts';
import { serviceCommand } from '../../wire/calls/command.ts';
import { KNOWN_REALMS, LEARN_REALMS, type RealmPlan, realmPlans, REALMS } from '../../wire/topology/realms.ts';
import { JOIN } from '../core/feature-versions.ts';
import { command, type Feature, query, type Surroundings } from '../core/feature.ts';
import { lessonFeature } from '../core/lesson-feature.ts';
import { runningFeaturesOf } from '../core/log-features.ts';
import { SingleRow } from '../tables/single-row.ts';
import { UndoLog } from '../tables/undo-log.ts';
import { COUNT_ROWS } from '../../wire/topology/realm-rows.ts';
import { countedRows } from './counted-rows.ts';

const NO_REALMS: readonly RealmPlan[] = [];

function createState() {
  const undoLog = new UndoLog();
  const head = new SingleRow({ name: 'head', columns: { realms: realmPlans }, first: { realms: [] } }, undoLog);
  return { undoLog, head, singles: [head], tables: [] };
}
type State = ReturnType<typeof createState>;

export const realmsFeature: Feature<State> = lessonFeature(createState, {
  name: REALMS,
  promise: 'linearizable',
  commands: {
    learn: command('service', LEARN_REALMS.shape, ({ head }: State, plans) => {
      const known = head.get().realms;
      const byName = new Map([...known, ...newsAmong(plans, known)].map((plan) => [plan.name, plan]));
      head.update({ realms: [...byName.values()] });
      return done(null);
    }),
  },
  queries: {
    rows: query('service', COUNT_ROWS.shape, (_state, _none, context) => done(countedRows(runningFeaturesOf(context)))),
    known: query('service', KNOWN_REALMS.shape, ({ head }: State) => done(head.get().realms)),
  },
});

/** Returns the realms as of the current entry, the first realm first. The list is empty while the world is one realm. */
export function realmsIn(here: Surroundings | undefined): readonly RealmPlan[] {
  return (here && stateIn(here))?.head.get().realms ?? NO_REALMS;
}

/** Returns the next command that brings a log up to these realms. */
export function realmsOpening(here: Surroundings, wanted: readonly RealmPlan[]): Uint8Array | undefined {
  if (stateIn(here) === undefined) return serviceCommand(JOIN, REALMS);
  const news = newsAmong(wanted, realmsIn(here));
  return news.length === 0 ? undefined : serviceCommand(LEARN_REALMS, news);
}

function newsAmong(plans: readonly RealmPlan[], known: readonly RealmPlan[]): readonly RealmPlan[] {
  const editions = new Map(known.map(({ name, edition }) => [name, edition]));
  return plans.filter(({ name, edition }) => edition > (editions.get(name) ?? 0));
}

function stateIn(here: Surroundings): State | undefined {
  return runningFeaturesOf({ here }).findLast(({ feature }) => feature.name === REALMS)?.state as State | undefined;
}
