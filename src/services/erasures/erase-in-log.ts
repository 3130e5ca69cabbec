// Blanks what a player wrote in the log of one group or region, while other players go on using it.
//
// `erasure-outbox.ts` runs it. It finds the player's rows page by page and has the log edit them, until a whole pass
// finds nothing. So it may be interrupted at any moment, and any node can start it again.
import { encodeWith } from '../../wire/schema.ts';
import {
  EDIT_ROWS,
  editRows,
  EDITS_MAX,
  ERASED,
  FIND_PERSONAL,
  findPersonal,
  type PersonalPage,
  type PersonalPlace,
  type PersonalRow,
  type RowEdit,
} from '../../wire/personal.ts';
import {
  COMMAND_BYTES_MAX,
  decodeReply,
  serviceCommand,
  serviceQuery,
  serviceValue,
} from '../../wire/calls/command.ts';
import { UNDER_WAY } from '../../wire/calls/under-way.ts';
import { GATHER } from '../../wire/zones/zones.ts';
import type { Feature } from '../../world/core/feature.ts';
import { traitsOf } from '../../world/core/stock-mark.ts';

const FIND = { name: FIND_PERSONAL, shape: findPersonal };
const EDIT = { name: EDIT_ROWS, shape: editRows };
/** Others may write to the player's rows meanwhile. After this many passes, the erasure is retried later. */
const PASSES_MAX = 10;
/** Besides the edits, a command has its call and session. */
const EDIT_BYTES_MAX: number = COMMAND_BYTES_MAX - 1_024;

/** Asks the log until it answers; `undefined` where nobody does. */
export type AskLog = (mode: 'command' | 'query', body: Uint8Array) => Promise<Uint8Array | undefined>;

/** Returns whether nothing is left of the player. `features` are those of the world. */
export async function eraseInLog(player: number, ask: AskLog, features: readonly Feature[]): Promise<boolean> {
  /** Rows that an edit has left as they were. */
  let stubborn = new Set<string>();
  for (let pass = 0; pass < PASSES_MAX; pass++) {
    const found = new Set<string>();
    let from: PersonalPlace | null = null;
    do {
      const page: PersonalPage | undefined = await pageOf(player, from, ask);
      if (page === undefined) return false;
      for (const command of pass === 0 ? commandsBefore(page.rows, player, features) : [])
        if ((await ask('command', command)) === undefined) return false;
      const wanted = page.rows.flatMap(({ of, key, erased }) => (erased === undefined ? [] : [{ of, key, ...erased }]));
      for (const edit of wanted) found.add(idOf(edit));
      // A row that can't be without its text goes as a whole.
      const edits = wanted.map((edit) => (stubborn.has(idOf(edit)) ? { ...edit, set: null } : edit));
      for (const some of inCommands(edits)) {
        const reply = await ask('command', serviceCommand(EDIT, some));
        // A log makes none of the edits if one row has left for a zone or shard. The other rows aren't stubborn then.
        if (reply === undefined || decodeReply(reply).kind === 'rejected') return false;
      }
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

/** A region with zones first fetches the player's own rows. The next attempt finds them there. */
async function pageOf(player: number, from: PersonalPlace | null, ask: AskLog): Promise<PersonalPage | undefined> {
  const reply = await ask('query', serviceQuery(FIND, { player, from }));
  if (reply !== undefined && isRefusedAs(reply, [UNDER_WAY])) await ask('command', serviceCommand(GATHER, [player]));
  return reply && serviceValue(FIND, reply);
}

function isRefusedAs(bytes: Uint8Array, reasons: readonly string[]): boolean {
  const reply = decodeReply(bytes);
  return reply.kind === 'rejected' && reasons.includes(reply.reason);
}

/** Returns the commands that features want to run before these rows are erased. */
function commandsBefore(
  rows: readonly PersonalRow[],
  player: number,
  features: readonly Feature[],
): readonly Uint8Array[] {
  const rules = features.flatMap((feature) => traitsOf(feature).personal ?? []);
  return rows.flatMap((row) =>
    rules.map((each) => each.beforeErasing?.(row, player)).filter((each) => each !== undefined),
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
