// Applies an operator's skips to the entries of one log. A skipped rule throws instead of running.
//
// `group-machine.ts` asks it at each entry. A skip names one entry. All later effects go through the log's `Faults`, so a
// copy that begins with a later snapshot decides alike.
// A region's primary runs an entry before other copies have it, so a skip's entry may be lost. The timer is then still due,
// and a sender repeats its call or event. So the leader turns the rule off by an entry of its own, before any other.
import { InvalidInputError } from '../base/errors.ts';
import { messageKey, skipKey } from '../base/running-rule.ts';
import { type CommandEnvelope, encodeCommand, OF_A_SERVICE } from '../wire/calls/command.ts';
import { encodeWith, list } from '../wire/schema.ts';
import { type Skip, skipSchema } from '../wire/status/hangs.ts';
import type { Faults } from './faults.ts';
import { argsOf, mayCommand } from './replies.ts';

export const TURN_OFF = '$turnOff';
/** So many skips fit into one command. A further command takes the rest. */
const TURNED_OFF_MAX = 32;
const turnedOff = list(skipSchema, TURNED_OFF_MAX);

/** The digests of the studio's code in one log. A digest is empty if the log has no such code. */
export interface LogCode {
  readonly code: string;
  /** The entry that brought `code`. */
  readonly since: number;
  /** The log changes to this code next, if it differs. */
  readonly wanted: string;
}

export class SkippedRules {
  readonly #byIndex: ReadonlyMap<number, readonly Skip[]>;
  readonly #lasting: readonly Skip[];
  readonly #faults: () => Faults;
  /** Only leaders act on this, so copies may differ in it. */
  readonly #sent = new Set<string>();
  #log: LogCode = { code: '', since: 0, wanted: '' };
  /** The skips that may concern the log's code. After the corrected publish, there are none. */
  #current: readonly Skip[] = [];

  constructor(skips: readonly Skip[], faults: () => Faults) {
    this.#byIndex = Map.groupBy(skips, ({ index }) => index);
    this.#lasting = skips.filter((skip) => skip.index > 0 && isLasting(skip));
    this.#faults = faults;
  }

  /** Call this whenever the log has or wants other code. */
  settle(log: LogCode): void {
    this.#log = log;
    const { code, since, wanted } = log;
    this.#current = this.#lasting.flatMap((skip) => {
      if (code === '' || (skip.code !== code && since >= skip.index)) return [];
      // A restore may bring back earlier code with the same fault. The change to the wanted code turns its rule on again.
      return skip.code === code || wanted === code ? [skip] : [skip, { ...skip, code }];
    });
  }

  /** Returns the features and rules that don't run in this entry. Turns a rule off if its skip says so. */
  idleAt(index: number, timeMs: number): ReadonlySet<string> {
    const faults = this.#faults();
    const skips = this.#byIndex.get(index)?.filter((skip) => skip.timeMs === timeMs);
    if (skips === undefined) return faults.idle;
    for (const skip of skips) if (isLasting(skip)) faults.turnOff(keyOf(skip));
    return new Set([...faults.idle, ...skips.map(({ rule, event }) => skipKey(rule, event))]);
  }

  /** Returns the command for the rules that should be off and aren't, or `undefined` if there are none. */
  dueCommand(): Uint8Array | undefined {
    if (this.#current.length === 0) return undefined;
    const { code, since } = this.#log;
    // A leader that still replays its log may not have reached the code that hung. So it sends each skip at least once.
    const due = this.#current.filter(
      (skip) => !this.#faults().isOff(keyOf(skip)) && (skip.code === code || !this.#sent.has(entryOf(skip))),
    );
    if (due.length === 0) return undefined;
    const args = encodeWith(turnedOff, due.slice(0, TURNED_OFF_MAX));
    // A leader appends equal bytes only once a term, and a publish may bring the same code back.
    return encodeCommand({ ...OF_A_SERVICE, number: since, call: TURN_OFF, args });
  }

  /** Applies such a command. It may come after a publish, so a skip counts only if it names the log's code. */
  turnOff(skips: readonly Skip[]): void {
    for (const skip of skips) {
      this.#sent.add(entryOf(skip));
      if (skip.code === this.#log.code) this.#faults().turnOff(keyOf(skip));
    }
  }
}

/** Returns the skips in such a command. It's `undefined` if the command is invalid. */
export function skipsIn(command: CommandEnvelope): readonly Skip[] | undefined {
  const skips = argsOf(turnedOff, command.args);
  return skips instanceof InvalidInputError || !mayCommand('service', command) ? undefined : skips;
}

/** Returns whether the skip holds beyond its entry, until the next publish. */
function isLasting({ isOff, sender }: Skip): boolean {
  return isOff || sender > 0;
}

function entryOf({ rule, timeMs }: Skip): string {
  return `${timeMs} ${rule}`;
}

function keyOf(skip: Skip): string {
  return skip.isOff ? skipKey(skip.rule) : messageKey(skip.rule, skip);
}
