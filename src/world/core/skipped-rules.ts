// Applies the world's skips to the entries of one log. A skipped rule throws instead of running.
//
// `feature-machine.ts` asks it at each entry. A skip names one entry. All later effects go through the log's `Faults`,
// so a copy that begins with a later snapshot decides alike.
// A region's primary runs an entry before other copies have it, so a skip's entry may be lost. The timer is then still due,
// and a sender repeats its call or event. So the leader turns the rule off by an entry of its own, before any other.
// The row that hung may move to another zone or shard, so their leaders do the same.
import { InvalidInputError } from '../../base/errors.ts';
import { DUE_ROWS, messageKey, playerKey, skipKey } from '../../base/running-rule.ts';
import { type CommandEnvelope, encodeCommand, OF_A_SERVICE } from '../../wire/calls/command.ts';
import { boolean, encodeWith, type Infer, list, object, text } from '../../wire/schema.ts';
import type { Skip } from '../../wire/status/hangs.ts';
import type { Faults } from './faults.ts';
import { argsOf, mayCommand } from './replies.ts';

export const TOGGLE_RULES = '$toggleRules';
/** So many fit into one command. A further command takes the rest. */
const TOGGLES_MAX = 32;
/** Turns the rule with this key off or on, if the log has this code. */
const toggle = object({ key: text(1, 600), code: text(1, 64), isOff: boolean() });
const toggles = list(toggle, TOGGLES_MAX);
type Toggle = Infer<typeof toggle>;

/** The digests of the studio's code in one log. A digest is empty if the log has no such code. */
export interface LogCode {
  readonly code: string;
  /** The entry that brought `code`. */
  readonly since: number;
  /** The log changes to this code next, if it differs. */
  readonly wanted: string;
  /** Whether a skip holds for all later calls of its player. The previous release would run those. */
  readonly barsPlayers?: boolean;
}

/** A skip, with one of the keys that it turns off. */
interface KeyedSkip extends Skip {
  readonly key: string;
}

export class SkippedRules {
  readonly #number: number;
  readonly #byIndex: ReadonlyMap<number, readonly Skip[]>;
  readonly #faults: () => Faults;
  /** Only leaders act on this, so copies may differ in it. */
  readonly #sent = new Set<string>();
  #lasting: readonly Skip[] = [];
  /** The time of the last entry that ran rules here. It's 0 after a restart, so copies may differ in it. */
  #ranAtMs = 0;
  #log: LogCode = { code: '', since: 0, wanted: '' };
  /** Lists the rules that are off or should be, each as it should be. It's usually empty after the corrected publish. */
  #goals: readonly Toggle[] = [];
  /** A leader that still replays its log may not have reached the code that hung. It sends each of these once. */
  #ahead: readonly Toggle[] = [];

  /** A rule is off only until the wanted code comes. It may be sound, so no call or event must meet it until then. */
  awaitsCode = false;

  /** `skips` are those of the log with this number, and of the logs that can send it rows. */
  constructor(number: number, skips: readonly Skip[], faults: () => Faults) {
    this.#number = number;
    const own = skips.filter(({ log }) => log === number);
    this.#byIndex = Map.groupBy(own, ({ index }) => index);
    this.#faults = faults;
    this.learn(skips);
  }

  /** Takes the skips that other logs got while this one ran. */
  learn(skips: readonly Skip[]): void {
    this.#lasting = skips.filter((skip) => skip.index > 0 && skip.code !== '' && isLasting(skip));
    this.settle(this.#log);
  }

  /** Call this whenever the log has or wants other code. */
  settle(log: LogCode): void {
    this.#log = log;
    const { code, since, wanted, barsPlayers = false } = log;
    const lasting = code === '' ? [] : this.#lasting.flatMap((skip) => keyed(skip, barsPlayers));
    const isLater = (skip: Skip): boolean => skip.log === this.#number && since < skip.index;
    // A restore may bring back earlier code with the same fault. Its rule is off while the log waits for other code.
    // That isn't needed if the rule has been on at a later time than the hang, as with corrected code after a restore.
    const isUntried = (skip: KeyedSkip): boolean => this.#ranAtMs <= skip.timeMs || this.#faults().isOff(skip.key);
    const mayHang = (skip: KeyedSkip): boolean =>
      skip.code === code || (isLater(skip) && wanted !== code && isUntried(skip));
    this.#goals = [...Map.groupBy(lasting, ({ key }) => key)]
      .map(([key, skips]) => ({ key, code, isOff: skips.some(mayHang) }))
      .filter(({ key, isOff }) => isOff || this.#faults().isOff(key));
    const hung = new Set(lasting.filter((skip) => skip.code === code).map(({ key }) => key));
    this.awaitsCode = this.#goals.some(({ key, isOff }) => isOff && !hung.has(key));
    this.#ahead = lasting
      .filter((skip) => skip.code !== code && isLater(skip))
      .map((skip) => ({ key: skip.key, code: skip.code, isOff: true }))
      .filter((each) => !this.#sent.has(nameOf(each)));
  }

  /** Returns the features and rules that don't run in this entry. Turns a rule off if its skip says so. */
  idleAt(index: number, timeMs: number): ReadonlySet<string> {
    const faults = this.#faults();
    this.#ranAtMs = timeMs;
    if (this.awaitsCode) this.settle(this.#log);
    const skips = this.#byIndex.get(index)?.filter((skip) => skip.timeMs === timeMs);
    if (skips === undefined) return faults.idle;
    for (const skip of skips) if (isLasting(skip)) this.#turnOff(keyOf(skip), timeMs);
    // The key of a timer's row is off by now, and the other rows run.
    const others = skips.filter(({ sender }) => sender !== DUE_ROWS);
    return new Set([...faults.idle, ...others.map(({ rule, event }) => skipKey(rule, event))]);
  }

  /** Returns the command that turns rules off or on. It's `undefined` if all are as they should be. */
  dueCommand(): Uint8Array | undefined {
    if (this.#goals.length + this.#ahead.length === 0) return undefined;
    const due = [...this.#goals.filter(({ key, isOff }) => isOff !== this.#faults().isOff(key)), ...this.#ahead];
    if (due.length === 0) return undefined;
    const args = encodeWith(toggles, due.slice(0, TOGGLES_MAX));
    // A leader doesn't repeat its last command within a term, but a publish may bring the same code back.
    return encodeCommand({ ...OF_A_SERVICE, number: this.#log.since, call: TOGGLE_RULES, args });
  }

  /** Applies such a command, which may come after a publish. Returns false if it's invalid. */
  apply(command: CommandEnvelope, timeMs: number): boolean {
    const asked = argsOf(toggles, command.args);
    if (asked instanceof InvalidInputError || !mayCommand('service', command)) return false;
    for (const each of asked) {
      this.#sent.add(nameOf(each));
      if (each.code !== this.#log.code) continue;
      if (each.isOff) this.#turnOff(each.key, timeMs);
      else this.#faults().turnOn(each.key);
    }
    this.settle(this.#log);
    return true;
  }

  #turnOff(key: string, timeMs: number): void {
    if (this.#log.barsPlayers === true) this.#faults().pauseAfter(key, timeMs);
    this.#faults().turnOff(key);
  }
}

/** Returns whether the skip holds beyond its entry, until the next publish. */
function isLasting({ isOff, sender }: Skip): boolean {
  return isOff || sender > 0;
}

function keyed(skip: Skip, barsPlayers: boolean): readonly KeyedSkip[] {
  const ofPlayer = barsPlayers && !skip.isOff && skip.player > 0 ? [playerKey(skip.rule, skip.player)] : [];
  return [keyOf(skip), ...ofPlayer].map((key) => ({ ...skip, key }));
}

function keyOf(skip: Skip): string {
  return skip.isOff ? skipKey(skip.rule) : messageKey(skip.rule, skip);
}

function nameOf({ code, key }: Toggle): string {
  return `${code} ${key}`;
}
