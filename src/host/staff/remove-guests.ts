// `bluemarble player remove-guests`: frees the space used by guests who never played.
//
// It goes through all player numbers, a few hundred at a time. It removes the account before the holdings, so no player
// ever enters without them. Then it checks again, and brings back each guest who got goods or a row meanwhile.
// An interrupted run leaves holdings or rows without an account. So each run checks all removed guests again.
import { STORE_AS_LOG } from '../../wire/personal.ts';
import { FIND_PLAYED, GUESTS_AT_ONCE, type PlayedPage } from '../../wire/accounts/played.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { callOrReport } from './calls.ts';
import type { AnswerOf, ArgsOf, CallName } from './operator-calls.ts';
import { wholeWorldIn } from './erasures.ts';
import { printResult } from '../core/lines.ts';

export interface GuestRemoval {
  /** The minimum number of days since a guest's only visit. */
  readonly days: number;
  /** The reason, for the audit log. Without one, the guests are only counted. */
  readonly why: string | undefined;
}

export interface IdleCount {
  readonly guests: number;
  /** The guests who never came back, but have played or have holdings in use. */
  readonly kept: number;
}

/** Returns the call's value, or `undefined` after it has said why there is none. */
export type AskWorld = <Name extends CallName>(
  call: Name,
  args: ArgsOf<Name>,
  more?: { readonly why?: string; readonly region?: string },
) => Promise<{ readonly value: AnswerOf<Name> } | undefined>;

export interface SweptWorld {
  readonly ask: AskWorld;
  /** Names every log in which a guest may have played. */
  readonly logs: readonly string[];
  /** Gets the removed guests who have goods or a row, and can't be brought back. */
  readonly overtaken?: (guests: readonly number[]) => void;
}

export async function removeGuests(
  removal: GuestRemoval,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const world = wholeWorldIn(folder, ports.terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const { groups, regions } = world.topology;
  const count = await sweepGuests(removal, {
    ask: (call, args, more) => callOrReport(world, { call, args, ...more }, ports),
    logs: [...[...groups, ...regions].map(({ name }) => name), STORE_AS_LOG],
    overtaken: (guests) =>
      ports.terminal.note(
        `These removed guests have goods or a row: ${guests.join(', ')}. The world knows no device of theirs, ` +
          'so they stay removed. `bluemarble player export PLAYER` shows their data.\n',
      ),
  });
  if (count === undefined) return EXIT_NOT_DONE;
  const isRemoved = removal.why !== undefined;
  printResult(ports.terminal, isJson, { ...count, isRemoved }, [
    `Guests ${isRemoved ? 'removed' : 'who never played'}: ${count.guests}.`,
    ...(count.kept === 0
      ? []
      : [
          `Guests who stay, because they have played, or their holdings are in use or in another shard: ${count.kept}.`,
        ]),
    ...(isRemoved || count.guests === 0 ? [] : ['Nothing was changed. To remove them for good, add --why "…".']),
  ]);
  return 0;
}

/** Returns `undefined` if the world didn't answer a call. */
export async function sweepGuests(removal: GuestRemoval, world: SweptWorld): Promise<IdleCount | undefined> {
  const ranges = await world.ask('accounts.ranges', { from: 1 });
  if (ranges === undefined) return undefined;
  let [guests, kept] = [0, 0];
  for (const { first, count } of ranges.value) {
    for (let at = 0; at < count; at += GUESTS_AT_ONCE) {
      const numbers = Array.from({ length: Math.min(GUESTS_AT_ONCE, count - at) }, (_, place) => first + at + place);
      const swept = await sweepSome(numbers, removal, world);
      if (swept === undefined) return undefined;
      guests += swept.guests;
      kept += swept.kept;
    }
  }
  return { guests, kept };
}

async function sweepSome(
  numbers: readonly number[],
  { days, why }: GuestRemoval,
  world: SweptWorld,
): Promise<IdleCount | undefined> {
  const { ask } = world;
  const accounts = await ask('idle-guests.among', { guests: numbers, days });
  if (accounts === undefined) return undefined;
  const { idle, gone } = accounts.value;
  if (idle.length + gone.length === 0) return { guests: 0, kept: 0 };
  const holdings = await ask('idle-holdings.among', { guests: [...idle, ...gone] });
  if (holdings === undefined) return undefined;
  const { untouched, inUse } = holdings.value;
  const unused = await guestsWhoNeverPlayed(
    idle.filter((guest) => !inUse.includes(guest)),
    world,
  );
  if (unused === undefined) return undefined;
  const kept = idle.length - unused.length;
  if (why === undefined) return { guests: unused.length, kept };
  const removal =
    unused.length === 0 ? { value: [] } : await ask('idle-guests.remove', { guests: unused, days }, { why });
  if (removal === undefined) return undefined;
  const removed: readonly number[] = removal.value;
  const holders = [...untouched, ...inUse];
  const back = await finishRemovals([...removed, ...gone], { holders, why }, world);
  if (back === undefined) return undefined;
  const guests = removed.filter((guest) => !back.includes(guest)).length;
  return { guests, kept: kept + back.length };
}

/** Closes each removed guest's holdings, or else undoes the removal. Returns the guests who are back. */
async function finishRemovals(
  removed: readonly number[],
  { holders, why }: { readonly holders: readonly number[]; readonly why: string },
  world: SweptWorld,
): Promise<readonly number[] | undefined> {
  const change = async (
    call: 'idle-holdings.close' | 'idle-guests.bringBack',
    guests: readonly number[],
  ): Promise<readonly number[] | undefined> =>
    guests.length === 0 ? [] : (await world.ask(call, { guests }, { why }))?.value;
  const withoutRows = await guestsWhoNeverPlayed(removed, world);
  if (withoutRows === undefined) return undefined;
  const closing = withoutRows.filter((guest) => holders.includes(guest));
  const closed = await change('idle-holdings.close', closing);
  if (closed === undefined) return undefined;
  const overtaken = removed.filter((guest) => !(holders.includes(guest) ? closed : withoutRows).includes(guest));
  const back = await change('idle-guests.bringBack', overtaken);
  if (back !== undefined && back.length < overtaken.length)
    world.overtaken?.(overtaken.filter((guest) => !back.includes(guest)));
  return back;
}

/** Returns the guests who have played in no log, or `undefined` if a log didn't answer. */
async function guestsWhoNeverPlayed(
  all: readonly number[],
  { ask, logs }: SweptWorld,
): Promise<readonly number[] | undefined> {
  const played = new Set<number>();
  const left = (): readonly number[] => all.filter((guest) => !played.has(guest));
  for (const region of logs) {
    const guests = left();
    if (guests.length === 0) break;
    let from: PlayedPage['next'] = null;
    do {
      const page: PlayedPage | undefined = (await ask(FIND_PLAYED, { guests, from }, { region }))?.value;
      if (page === undefined) return undefined;
      for (const guest of page.played) played.add(guest);
      from = page.next;
    } while (from !== null);
  }
  return left();
}
