// Blanks what a player wrote in one log, a group's or a region's, while others go on with it.
//
// `erasure-outbox.ts` runs it. It finds the player's rows page by page and has the log edit them, until a whole pass finds nothing. So it may be
// cut off at any moment, and begun again by anybody.
import { encodeWith, nothing } from '../../wire/schema.ts';
import { decideWish } from '../../system/events/roster-events.ts';
import {
  EDIT_ROWS,
  editRows,
  EDITS_MAX,
  ERASED,
  FIND_PERSONAL,
  findPersonal,
  type PersonalPlace,
  type RowEdit,
  type RowValues,
} from '../../wire/personal.ts';
import { COMMAND_BYTES_MAX, serviceCommand, serviceQuery, serviceValue } from '../../wire/command.ts';

const FIND = { name: FIND_PERSONAL, shape: findPersonal };
const EDIT = { name: EDIT_ROWS, shape: editRows };
/** Others may write to the player's rows meanwhile. Who still finds some after so many passes tries again later. */
const PASSES_MAX = 10;
/** Besides the edits, a command has its call and session. */
const EDIT_BYTES_MAX: number = COMMAND_BYTES_MAX - 1_024;

/** Asks the log until it answers; `undefined` where nobody does. */
export type AskLog = (mode: 'command' | 'query', body: Uint8Array) => Promise<Uint8Array | undefined>;

/** Returns whether nothing is left of the player. */
export async function eraseInLog(player: number, ask: AskLog): Promise<boolean> {
  /** Rows that an edit has left as they were. */
  let stubborn = new Set<string>();
  for (let pass = 0; pass < PASSES_MAX; pass++) {
    const found = new Set<string>();
    let from: PersonalPlace | null = null;
    do {
      const reply: Uint8Array | undefined = await ask('query', serviceQuery(FIND, { player, from }));
      const page = reply && serviceValue(FIND, reply);
      if (page === undefined) return false;
      const member = pass === 0 ? page.rows.find(({ of, key }) => of === 'guild_members' && key === player) : undefined;
      if (member !== undefined && (await ask('command', leaving(player, member.row))) === undefined) return false;
      const wanted = page.rows.flatMap(({ of, key, erased }) => (erased === undefined ? [] : [{ of, key, ...erased }]));
      for (const edit of wanted) found.add(idOf(edit));
      // A row that can't be without its text goes as a whole.
      const edits = wanted.map((edit) => (stubborn.has(idOf(edit)) ? { ...edit, set: null } : edit));
      for (const some of inCommands(edits))
        if ((await ask('command', serviceCommand(EDIT, some))) === undefined) return false;
      from = page.next;
    } while (from !== null);
    // Says it to the audit log, and to the archive.
    if (found.size === 0)
      return (
        (await ask('command', serviceCommand(EDIT, [{ of: ERASED, key: player, was: {}, set: {} }]))) !== undefined
      );
    stubborn = found;
  }
  return false;
}

/** As if the player wished it in the roster. A guild that they lead is handed on, unless nobody else is in it. */
function leaving(player: number, { guild, joined, order }: RowValues): Uint8Array {
  const wish = {
    wish: `erased.${player}`,
    kind: 'leave' as const,
    guild: Number(guild),
    by: player,
    player,
    joined: Number(joined),
    order: Number(order),
    expiresAtMs: 0,
  };
  return serviceCommand(
    { name: decideWish.name, shape: { args: decideWish.args, value: nothing, refusals: [] } },
    wish,
  );
}

/** A row that has changed between two passes isn't stubborn. */
function idOf({ of, key, was }: RowEdit): string {
  return JSON.stringify([of, key, was]);
}

function inCommands(edits: readonly RowEdit[]): readonly (readonly RowEdit[])[] {
  const commands: RowEdit[][] = [];
  let [some, bytes]: [RowEdit[], number] = [[], 0];
  for (const edit of edits) {
    const length = encodeWith(editRows.args, [edit]).length;
    if (some.length === EDITS_MAX || bytes + length > EDIT_BYTES_MAX) [some, bytes] = [[], 0];
    if (some.length === 0) commands.push(some);
    some.push(edit);
    bytes += length;
  }
  return commands;
}
