// Reads lines from the archive, starting shortly before an exploit began. Nodes may have trimmed them from their audit
// logs.
//
// Where the archive ends, `audit-logs.ts` continues with the nodes' files.
import { StartError } from '../../adapters/node/start-error.ts';
import type { Archive, EngineAnswer } from '../../runtime/ports.ts';
import type { AuditLine } from '../../wire/staff/audit-log.ts';

/** This includes enough sales to estimate the usual prices. */
const MOVES_BEFORE = 200_000;
/** The call name of the synthetic line that holds the opening balances. No feature has this name. */
const OPENING = '>';

export class ArchivedLines {
  readonly #archive: Archive;
  readonly #fromMs: number;
  readonly #movesBefore: number;
  /** Says after which position each begun log is read. */
  readonly #begun = new Map<string, number>();

  /** `fromMs` is when the exploit began. `movesBefore` is how many earlier moves to read. */
  constructor(archive: Archive, fromMs: number, movesBefore: number = MOVES_BEFORE) {
    this.#archive = archive;
    this.#fromMs = fromMs;
    this.#movesBefore = movesBefore;
  }

  /** Returns the next page, or `undefined` at the end. Throws `StartError` if the archive doesn't answer. */
  async next(
    log: string,
    after: number,
  ): Promise<{ readonly upTo: number; readonly lines: readonly AuditLine[] } | undefined> {
    if (!this.#begun.has(log)) {
      const {
        place,
        places,
        players,
        stacks = [],
      } = valueOf(await this.#archive.balancesBefore(log, { atMs: this.#fromMs, moves: this.#movesBefore }));
      for (const [each, start] of places ?? new Map([[log, place]])) this.#begun.set(each, start);
      const moves = [...players, ...stacks].map(({ player, ...had }) => ({
        from: 0,
        to: player,
        isLocked: false,
        ...had,
      }));
      if (place > 0 || moves.length > 0)
        return { upTo: place, lines: [{ order: place, atMs: 0, call: OPENING, player: 0, commandId: '', moves }] };
    }
    const start = this.#begun.get(log) ?? 0;
    if (after < start) return { upTo: start, lines: [] };
    const lines = valueOf(await this.#archive.lines(log, after));
    const last = lines.at(-1);
    return last && { upTo: last.order, lines };
  }
}

function valueOf<Value>(answer: EngineAnswer<Value>): Value {
  if (answer.kind === 'done') return answer.value;
  throw new StartError(`The archive doesn't answer, so nothing was investigated: ${answer.why}.`);
}
