// Applies an operator's skips to the entries of one log. A skipped rule throws instead of running.
//
// `group-machine.ts` asks it at each entry. A skip names one entry. All later effects go through the log's `Faults`, so a
// copy that begins with a later snapshot decides alike.
// A region's primary runs an entry before other copies have it, so a skip's entry may be lost. A rule that should be
// off then needs an entry of its own, which the leader appends before any other.
import { InvalidInputError } from '../base/errors.ts';
import { skipKey } from '../base/running-rule.ts';
import { type CommandEnvelope, encodeCommand, OF_A_SERVICE } from '../wire/calls/command.ts';
import { encodeWith, list } from '../wire/schema.ts';
import { type Skip, skipSchema } from '../wire/status/hangs.ts';
import type { Faults } from './faults.ts';
import { argsOf, mayCommand } from './replies.ts';
import type { RunningFeature } from './running-features.ts';

export const TURN_OFF = '$turnOff';
/** So many skips fit into one command. A further command takes the rest. */
const TURNED_OFF_MAX = 32;
const turnedOff = list(skipSchema, TURNED_OFF_MAX);

export class SkippedRules {
  readonly #byIndex: ReadonlyMap<number, readonly Skip[]>;
  readonly #off: readonly Skip[];
  /** Only leaders act on this, so copies may differ in it. */
  readonly #sent = new Set<string>();

  constructor(skips: readonly Skip[]) {
    this.#byIndex = Map.groupBy(skips, ({ index }) => index);
    this.#off = skips.filter(({ isOff, index }) => isOff && index > 0);
  }

  /** Returns the features and rules that don't run in this entry. Turns a rule off if its skip says so. */
  idleAt(index: number, timeMs: number, faults: Faults): ReadonlySet<string> {
    const found = this.#byIndex.get(index);
    return found === undefined ? faults.idle : withSkips(found, timeMs, faults);
  }

  /** Returns the command for the rules that should be off and aren't, or `undefined` if there are none. */
  turnOffCommand(parts: readonly RunningFeature[], faults: Faults): Uint8Array | undefined {
    const due = this.#off.filter((skip) => {
      if (faults.isOff(skip.rule)) return false;
      const codes = codesBefore(skip, parts);
      // A leader that still replays its log may not have reached the code that hung.
      return codes.includes(skip.code) || (codes.length > 0 && !this.#sent.has(entryOf(skip)));
    });
    if (due.length === 0) return undefined;
    const args = encodeWith(turnedOff, due.slice(0, TURNED_OFF_MAX));
    return encodeCommand({ ...OF_A_SERVICE, call: TURN_OFF, args });
  }

  /** An entry has carried these skips. */
  noteSent(skips: readonly Skip[]): void {
    for (const skip of skips) this.#sent.add(entryOf(skip));
  }
}

/** Returns the skips in such a command. It's `undefined` if the command is invalid. */
export function skipsIn(command: CommandEnvelope): readonly Skip[] | undefined {
  const skips = argsOf(turnedOff, command.args);
  return skips instanceof InvalidInputError || !mayCommand('service', command) ? undefined : skips;
}

/** Turns each rule off if the log has the code that hung. The entry may come after a publish or a restore. */
export function turnOff(skips: readonly Skip[], parts: readonly RunningFeature[], faults: Faults): void {
  for (const skip of skips) if (codesBefore(skip, parts).includes(skip.code)) faults.turnOff(skip.rule);
}

/** Returns the digests of the log's code, unless it came after the hang. So even the same code turns a rule on again. */
function codesBefore({ index }: Skip, parts: readonly RunningFeature[]): readonly string[] {
  return parts.flatMap(({ featureVersion: { code }, since }) => (code !== '' && since < index ? [code] : []));
}

function entryOf({ rule, timeMs }: Skip): string {
  return `${timeMs} ${rule}`;
}

function withSkips(found: readonly Skip[], timeMs: number, faults: Faults): ReadonlySet<string> {
  const skips = found.filter((skip) => skip.timeMs === timeMs);
  for (const { rule, isOff } of skips) if (isOff) faults.turnOff(rule);
  return new Set([...faults.idle, ...skips.map(({ rule, event }) => skipKey(rule, event))]);
}
