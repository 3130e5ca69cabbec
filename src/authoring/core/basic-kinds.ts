// The kinds of parts that need no subject: tables, messages, capabilities, other features, and two markers.
import { InvalidInputError } from '../../base/errors.ts';
import type { TablesState } from '../../world/tables/of-tables.ts';
import { formOfColumns } from './argument-shapes.ts';
import type { Capability } from './capability.ts';
import type { FeatureState } from './feature-state.ts';
import type { PartKind } from './part-kind.ts';
import type { SomeFeature } from './plan.ts';
import type { Positions } from './positions.ts';
import type { Event, Push } from './push.ts';
import type { Removed } from '../../wire/columns.ts';
import { having, type Table } from './table.ts';

export const tableKind: PartKind<Table> = {
  name: 'table',
  check(table, name, guarantee) {
    const [seen] = guarantee === 'regional' ? [] : having(table, 'seen');
    if (seen === undefined) return;
    throw new InvalidInputError(
      `players see "${name}.${seen}" where they stand, in a region, and the feature is ${guarantee}: make it regional`,
    );
  },
  table: (table) => table,
  forms: ({ columns }) => [formOfColumns(columns)],
  seesPlaces: (table) => having(table, 'place').length > 0,
  staysInLog: true,
};

export const removedKind: PartKind<Removed> = { name: 'removed', staysInLog: true };

export const pushKind: PartKind<Push> = {
  name: 'push',
  forms: ({ columns }) => [formOfColumns(columns)],
  staysInLog: true,
};

export const eventKind: PartKind<Event> = { name: 'event', forms: ({ columns }) => [formOfColumns(columns)] };

export const positionsKind: PartKind<Positions> = {
  name: 'positions',
  check(_part, _name, guarantee) {
    if (guarantee === 'regional') return;
    throw new InvalidInputError(
      `a ${guarantee} feature lists positions, but players stand in regions: make it regional`,
    );
  },
  staysInLog: true,
};

export const capabilityKind: PartKind<Capability<unknown, string>> = {
  name: 'capability',
  needs: ({ of }) => of,
  open(capability, name, { needed, call, held, watched }) {
    const state = needed.get(capability.of);
    const opened = { written: capability.open(state, call, held), read: capability.look(state) };
    const { undoLog } = state as Partial<TablesState>;
    watched.set(name, { undoLog, readsTables: capability.readsTables === true });
    return opened;
  },
};

export const featureKind: PartKind<SomeFeature> = {
  name: 'feature',
  needs: (other, { name, names }) => names.of(other, name),
  open(part, name, { feature, needed, call, watched }) {
    const other = needed.get(feature.names.of(part, feature.name)) as FeatureState;
    call.borrowsFrom(other.call);
    watched.set(name, { undoLog: other.undoLog, readsTables: true });
    return { written: other.lent, read: other.othersReading };
  },
  staysInLog: true,
};
