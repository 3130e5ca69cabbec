// The door: staff announce a text, close the world for maintenance, and set the lowest version of the game.
//
// `moderation.ts` includes these calls, and they write rows of its list (`wire/staff/door-calls.ts`). Gateways enforce them.
// 1. Passes precede the maintenance in the list, so a gateway that reads it in order never sends staff out.
// 2. Only `endMaintenance` opens the world. Neither the expected end nor a new plan does.
// 3. A lowest version needs `force` unless a player has logged in with a version that it's near.
import { rejected } from '../base/errors.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import { call, reject, t } from '../authoring/index.ts';
import { versionNumbers } from '../wire/clients/door.ts';
import {
  ANNOUNCEMENT_ROW,
  commonDoorOf,
  compareVersions,
  type DoorState,
  doorState,
  isPass,
  MAINTENANCE_ROW,
  passRowOf,
  SEEN_ROW,
  seenVersion,
  seenVersionsOf,
  staleness,
  VERSION_ROW,
} from '../wire/staff/door-calls.ts';
import { isInForce, type Sanction, SANCTION_REASON_MAX, sanctionKeyOf } from '../wire/staff/sanction-calls.ts';
import { staffName } from '../wire/staff/staff-calls.ts';
import type { Surroundings } from '../world/core/feature.ts';
import { runningFeaturesOf } from '../world/core/log-features.ts';
import { isRevised } from '../world/core/revision.ts';
import { EVERYBODY } from '../world/core/sanctions.ts';
import { charactersOf, type InLog } from './account-characters.ts';
import { nextChange } from './sanctions.ts';
import { playersOfStaff, type SeenCallers } from './staff-callers.ts';

const DAY_MS = 86_400_000;
/** A later time is a typo, or has another unit. */
const AHEAD_MS_MAX = 366 * DAY_MS;
/** A start that lies this little in the past means now. A form or a second person may have taken that long. */
const LATE_MS_MAX = DAY_MS;
/** One entry writes this many passes. The leader writes the rest within seconds. */
const PASSES_AT_ONCE = 512;
const THE_WORLD = 'the world';

interface Reading extends InLog {
  readonly list: {
    get(about: string): Sanction | undefined;
    by(column: 'player', player: number): readonly Sanction[];
    by(column: 'kind', kind: 'closed'): readonly Sanction[];
  };
  readonly now: number;
}

type StoredRow = Sanction & {
  readonly about: string;
  readonly by: string;
  readonly note: string;
  readonly report: null;
  readonly guildKeptUntilMs: null;
};

interface Writing extends Reading {
  readonly here: Surroundings;
  readonly list: Reading['list'] & Parameters<typeof nextChange>[0] & { put(row: StoredRow): unknown };
}

type DoorRow = Pick<StoredRow, 'call' | 'reason' | 'untilMs' | 'by'> &
  Partial<Pick<Sanction, 'player' | 'session' | 'atMs'>>;

const words = t.visibleText(SANCTION_REASON_MAX);
const someTime = t.time.optional;
const version = t.text(1, 64);

/** Each returns the door after the change. */
export const doorCommands = {
  /** Shows a text to all players, also to those who log in later. It replaces the former announcement. */
  announce: call(
    { takes: { text: words, untilMs: someTime, by: staffName }, returns: doorState, refuses: ['bad-time'] },
    (state: Writing, { text, untilMs, by }) => {
      const refused = beforeUpgrade(state) ?? timeFault(state, 'the end', untilMs, state.now + 1);
      if (refused !== undefined) return refused;
      put(state, { call: ANNOUNCEMENT_ROW, reason: text, untilMs, by });
      return stateOf(state);
    },
  ),
  /** Takes the announcement down. It does nothing if there is none. */
  endAnnouncement: call(
    { returns: doorState },
    (state: Writing) => beforeUpgrade(state) ?? lift(state, ANNOUNCEMENT_ROW),
  ),
  /** Admits only staff, from `startsAtMs` or at once. While maintenance is on, it changes the text and the expected end. */
  startMaintenance: call(
    {
      takes: { text: words, startsAtMs: someTime, expectedEndMs: someTime, by: staffName },
      returns: doorState,
      refuses: ['bad-time', 'already-on'],
    },
    (state: Writing, { text, startsAtMs, expectedEndMs, by }) => {
      const { now } = state;
      const former = commonOf(state).maintenance;
      const startMs = Math.max(startsAtMs ?? now, now);
      const refused =
        beforeUpgrade(state) ??
        timeFault(state, 'the start', startsAtMs, former?.isOn ? 0 : now - LATE_MS_MAX) ??
        timeFault(state, 'the expected end', expectedEndMs, startMs + 1);
      if (refused !== undefined) return refused;
      if (former?.isOn && startMs > now)
        return reject('already-on', 'a later start would let players in. End this maintenance first');
      renewPasses(state, staffIn(state));
      const atMs = former?.isOn ? former.startsAtMs : startMs;
      put(state, { call: MAINTENANCE_ROW, reason: text, atMs, session: expectedEndMs ?? 0, untilMs: null, by });
      return stateOf(state);
    },
  ),
  /** Opens the world, or cancels planned maintenance. It does nothing if there is none. */
  endMaintenance: call({ returns: doorState }, (state: Writing) => {
    const refused = beforeUpgrade(state);
    if (refused !== undefined) return refused;
    const door = lift(state, MAINTENANCE_ROW);
    renewPasses(state, new Map());
    return door;
  }),
  /** Admits only games of this version or a later one. `force` takes a version that no player has logged in with. */
  requireVersion: call(
    {
      takes: { version, force: t.flag.default(false), by: staffName },
      returns: doorState,
      refuses: ['bad-version', 'unseen-version'],
    },
    (state: Writing, { version: lowest, force, by }) => {
      const refused = beforeUpgrade(state) ?? versionFault(state, lowest, force);
      if (refused !== undefined) return refused;
      put(state, { call: VERSION_ROW, reason: lowest, untilMs: null, by });
      return stateOf(state);
    },
  ),
  /** Admits games of any version, and those without one. */
  allowAllVersions: call({ returns: doorState }, (state: Writing) => beforeUpgrade(state) ?? lift(state, VERSION_ROW)),
};

/** The world's own nodes make these. */
export const doorUpkeep = {
  noteVersion: call({ takes: seenVersion, fromGateway: true }, (state: Writing, { version: seen }) => {
    const known = seenVersionsOf(state.list.by('player', EVERYBODY));
    const refused = beforeUpgrade(state);
    if (refused !== undefined || versionNumbers(seen) !== seen || known.includes(seen)) return refused;
    const all = [seen, ...known].join(' ');
    const reason = all.length > SANCTION_REASON_MAX ? all.slice(0, all.lastIndexOf(' ', SANCTION_REASON_MAX)) : all;
    put(state, { call: SEEN_ROW, reason, untilMs: null, by: THE_WORLD });
  }),
  renewPasses: call({}, (state: Writing) => beforeUpgrade(state) ?? renewPasses(state, wantedPasses(state))),
};

export const doorQueries = {
  /** Returns the announcement, the maintenance and the lowest version. */
  door: call({ returns: doorState }, (state: Reading) => stateOf(state)),
};

export const passQueries = {
  stalePasses: call({ returns: staleness }, (state: Reading) => ({
    isStale: has(state, MAINTENANCE_ROW) && changedPasses(state, staffIn(state)).length > 0,
  })),
};

/** The door has few rows, so none is ever forgotten. */
function put({ list, now }: Writing, said: DoorRow): void {
  const unused = { player: EVERYBODY, session: 0, note: '', report: null, guildKeptUntilMs: null, forgottenAtMs: null };
  list.put({ ...unused, about: keyOf(said.call), kind: 'closed', atMs: now, change: nextChange(list, now), ...said });
}

/** It writes even if the row isn't in force here. After this log's site was lost, other realms may still have it. */
function lift(state: Writing, name: string): DoorState {
  put(state, { call: name, reason: '', untilMs: 0, by: THE_WORLD });
  return stateOf(state);
}

function has({ list, now }: Reading, name: string): boolean {
  const row = list.get(keyOf(name));
  return row !== undefined && isInForce(row, now);
}

function keyOf(name: string): string {
  return sanctionKeyOf({ kind: 'closed', player: EVERYBODY, session: 0, call: name });
}

function renewPasses(state: Writing, wanted: ReadonlyMap<number, number>): void {
  for (const [player, untilMs] of changedPasses(state, wanted).slice(0, PASSES_AT_ONCE))
    put(state, { call: passRowOf(player), player, reason: '', untilMs, by: THE_WORLD });
}

/** Nodes of the previous release would admit everybody. They know none of these calls, so all copies answer alike. */
function beforeUpgrade({ here }: Writing): undefined {
  // The world's own refusals stand in no call's type.
  return isRevised(here, 'door') ? undefined : (rejected('unknown-call') as never);
}

function timeFault({ now }: Reading, name: string, atMs: number | null, fromMs: number) {
  if (atMs === null) return undefined;
  if (atMs > now + AHEAD_MS_MAX) return reject('bad-time', `${name} is more than a year ahead`);
  return atMs < fromMs
    ? reject('bad-time', `${name} is ${atMs <= now ? 'in the past' : 'not after the start'}`)
    : undefined;
}

/** Only a version with the same first number counts, so that a developer's build 99 hides no typo. */
function versionFault(state: Reading, lowest: string, force: boolean) {
  if (versionNumbers(lowest) !== lowest)
    return reject('bad-version', 'write one to four numbers with dots between them, such as 1.4.2');
  const { seenVersions, lowestVersion } = stateOf(state);
  const admits = (each: string): boolean => compareVersions(each, lowest) >= 0;
  const isNear = (each: string): boolean => admits(each) && Number.parseInt(each, 10) === Number.parseInt(lowest, 10);
  // A lower version than the present one locks nobody out.
  if (force || seenVersions.some(isNear) || (lowestVersion !== null && admits(lowestVersion))) return undefined;
  const seen = seenVersions.length === 0 ? 'No game has sent a version' : `Players have ${seenVersions.join(', ')}`;
  return reject('unseen-version', `${lowest} may lock everybody out, because nobody has logged in with it. ${seen}`);
}

function commonOf({ list, now }: Reading) {
  return commonDoorOf(list.by('player', EVERYBODY), now);
}

function stateOf(state: Reading): DoorState {
  const seen = seenVersionsOf(state.list.by('player', EVERYBODY));
  const seenVersions = seen.toSorted((one, other) => compareVersions(other, one));
  return { ...commonOf(state), seenVersions, staffPlayers: staffIn(state).size };
}

function wantedPasses(state: Reading): ReadonlyMap<number, number> {
  return has(state, MAINTENANCE_ROW) ? staffIn(state) : new Map();
}

/** Maps each player and character of the staff to the end of their person's key. */
function staffIn(state: Reading): ReadonlyMap<number, number> {
  const staff = runningFeaturesOf(state).find(
    ({ feature }) => feature.name === 'staff' && feature.stockName === 'staff',
  );
  const callers = (staff?.state as FeatureState | undefined)?.reading as Omit<SeenCallers, 'now'> | undefined;
  const ends = new Map<number, number>();
  for (const { player, endsAtMs } of callers ? playersOfStaff({ ...callers, now: state.now }) : [])
    for (const each of charactersOf(state, player)) ends.set(each, Math.max(endsAtMs, ends.get(each) ?? 0));
  return ends;
}

/** Lists the players whose pass needs another end. The end 0 withdraws it, and those come first. */
function changedPasses({ list, now }: Reading, wanted: ReadonlyMap<number, number>): (readonly [number, number])[] {
  const passes = list.by('kind', 'closed').filter((row) => isPass(row) && isInForce(row, now));
  const ends = new Map(passes.map(({ player, untilMs }) => [player, untilMs]));
  return [
    ...passes.filter(({ player }) => !wanted.has(player)).map(({ player }) => [player, 0] as const),
    ...[...wanted].filter(([player, untilMs]) => ends.get(player) !== untilMs),
  ];
}
