// Checks a region with zones: one server for each tile at every step, and in the end, each row and each run counted once.
//
// `zone-play.ts` calls it. It reads the logs' tables, and knows nothing of letters, pointers or claims.
import type { LatLon } from '../../../../src/base/earth.ts';
import { TileOwners } from '../../../../src/base/zone-tiles.ts';
import type { VersionedMachine } from '../../../../src/world/group-machine.ts';
import { FIRST_GOLD, placeIn, QUARTERS } from './zone-game.ts';
import { REGION, type TailedLog, type ZonedRegion } from './zoned-region.ts';

/** A player's command. */
export interface Order {
  readonly player: number;
  readonly number: number;
  readonly answeredBelow: number;
  readonly call: string;
  readonly args: { readonly id: number; readonly beast?: number };
  /** The log that its gateway would ask next. */
  next: number | undefined;
  /** The first answer that the client has heard. */
  answer: string | undefined;
}

/** What the players and the operator know to have happened. */
export interface Trace {
  readonly players: readonly number[];
  readonly beasts: number[];
  readonly orders: Order[];
  readonly blessings: { readonly id: number; readonly beast: number }[];
}

type Row = Readonly<Record<string, number>>;

export function ownersOf({ space }: VersionedMachine): TileOwners {
  return space.tileOwners ?? new TileOwners(REGION);
}

function serves(log: TailedLog, place: LatLon): boolean {
  return ownersOf(log.primary).logAt(place) === log.number;
}

/** Herbs never move by themselves, so a log that serves a quarter must have its herb. */
export function wrongTiles({ logs }: ZonedRegion): string | undefined {
  for (let quarter = 0; quarter < QUARTERS.length; quarter++) {
    const place = placeIn(quarter);
    const [server, second] = logs.filter((log) => serves(log, place));
    if (second !== undefined) return `two logs serve quarter ${quarter}`;
    const herbs = server?.rows<{ readonly place: LatLon }>('field.herbs');
    if (herbs?.some((herb) => herb.place.lat === place.lat && herb.place.lon === place.lon) === false)
      return `log ${server?.number} serves quarter ${quarter} without its rows`;
  }
  return undefined;
}

export function wrongAtEnd(world: ZonedRegion, trace: Trace): string | undefined {
  const { logs, faults } = world;
  if (faults.length > 0) return `a log has reported ${faults[0]}`;
  for (const log of logs) log.commit();
  if (logs.some((log) => !log.agrees)) return 'a copy differs from its primary';
  if (QUARTERS.some((_, quarter) => !logs.some((log) => serves(log, placeIn(quarter))))) return 'nobody serves a tile';
  return wrongTiles(world) ?? wrongPlaces(logs) ?? wrongRuns(world, trace) ?? wrongSums(logs, trace);
}

function wrongPlaces(logs: readonly TailedLog[]): string | undefined {
  for (const log of logs) {
    const beasts = log.rows<{ readonly id: number; readonly place: LatLon }>('field.beasts');
    if (beasts.some(({ place }) => !serves(log, place))) return `log ${log.number} has a beast outside its tiles`;
    if (log.rows('field.wounds').some(({ beast }) => !beasts.some(({ id }) => id === beast)))
      return `log ${log.number} has a wound without its beast`;
    const players = log.rows('field.purses').map(({ player }) => player);
    if (log.rows('field.runs').some(({ player }) => !players.includes(player)))
      return "a player's rows are in two logs";
  }
  return undefined;
}

function wrongRuns({ logs, group }: ZonedRegion, { orders, blessings }: Trace): string | undefined {
  const [runs, sales] = [logs.flatMap((log) => log.rows('field.runs')), group.rows('bank.sales')];
  const timesOf = (rows: readonly Row[], id: number): number => sum(rows, 'times', (row) => row['id'] === id);
  for (const { call, args, answer = '' } of orders) {
    const expected = Number(answer === `done ${args.id}`);
    const isKnown = expected === 1 || ['gone', 'too-poor'].includes(answer);
    const times = [timesOf(runs, args.id), ...(call === 'buy' ? [timesOf(sales, args.id)] : [])];
    if (!isKnown || times.some((each) => each !== expected))
      return `the command ${args.id} (${call}) was answered "${answer}", and ran ${times.join(' and ')} times`;
  }
  const lost = blessings.find(({ id }) => timesOf(runs, id) !== 1);
  return lost && `the event ${lost.id} ran ${timesOf(runs, lost.id)} times`;
}

function wrongSums(logs: readonly TailedLog[], { players, beasts: ids, orders, blessings }: Trace): string | undefined {
  const [herbs = [], beasts = [], wounds = [], purses = []] = ['herbs', 'beasts', 'wounds', 'purses'].map((table) =>
    logs.flatMap((log) => log.rows(`field.${table}`)),
  );
  const done = (name: string): number =>
    orders.filter(({ call, answer }) => call === name && answer?.startsWith('done')).length;
  const sorted = (numbers: readonly (number | undefined)[]): string => numbers.map(String).sort().join();
  const pairs = {
    herbs: [herbs.length, QUARTERS.length + 1],
    beasts: [sorted(beasts.map(({ id }) => id)), sorted(ids)],
    purses: [sorted(purses.map(({ player }) => player)), sorted(players)],
    gold: [sum(purses, 'gold'), FIRST_GOLD * players.length],
    hits: [sum(beasts, 'hits'), done('strike')],
    wounds: [sum(wounds, 'hits'), done('strike')],
    gifts: [sum(beasts, 'gifts'), done('buy') + blessings.length],
    bites: [sum(beasts, 'bites'), sum(purses, 'bites')],
    'timers left': [sum(beasts, 'roams'), 0],
  };
  const [what, pair] = Object.entries(pairs).find(([, [found, expected]]) => found !== expected) ?? [];
  return pair && `${what}: the logs have ${pair[0]}, and ${pair[1]} are expected`;
}

function sum(rows: readonly Row[], column: string, isCounted: (row: Row) => boolean = () => true): number {
  return rows.reduce((total, row) => total + (isCounted(row) ? (row[column] ?? 0) : 0), 0);
}
