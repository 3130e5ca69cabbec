// A whole log, replayed from its beginning by the code of today: it comes to the replies and states of then, and
// no change of code has lost anybody's things.
//
// `run.ts` has it done where code has changed, when all copies are equal.
import { crc32c } from '../../base/crc32c.ts';
import { isEqual } from '../../base/bytes.ts';
import type { AppliedEntry, StateMachine } from '../../protocols/state-machine.ts';
import { decodeCommand, decodeReply, encodeQuery } from '../../wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import { RULES_CHANGE } from '../../world/core/feature-versions.ts';
import type { Feature } from '../../world/core/feature.ts';
import { countThings, hoardsAmong } from '../play/hoards.ts';
import type { Verdicts } from './violation.ts';

/** An entry with what came of it. */
export interface Replayed extends AppliedEntry {
  readonly reply: Uint8Array;
  /** Where any copy's state was hashed right behind it. */
  readonly stateHash: number | undefined;
}

/** `machine`: one that has applied nothing; `features`: those of today. */
export function replay(
  log: { readonly name: string; applied(): Iterable<Replayed> },
  machine: StateMachine,
  { features, verdicts }: { readonly features: readonly Feature[]; readonly verdicts: Verdicts },
): void {
  const things = new Things(machine, hoardsAmong(features));
  for (const entry of log.applied()) {
    const { index, stateHash } = entry;
    const { reply } = machine.apply(entry);
    if (!isEqual(reply, entry.reply)) {
      verdicts.broken('REPLAY', `${log.name}: entry ${index} is answered otherwise when it is replayed`);
    }
    if (stateHash !== undefined && crc32c(machine.snapshot()) !== stateHash) {
      verdicts.broken('REPLAY', `${log.name}: a replay comes to another state after ${index}`);
    }
    const lost = things.lostBy(entry);
    if (lost !== undefined) verdicts.broken('KEEP', `${log.name}: after ${index} ${lost}`);
    if (verdicts.isOver) return;
  }
}

/** What players put into hoards, counted by the calls that were done. */
class Things {
  readonly #machine: StateMachine;
  readonly #hoards: ReadonlyMap<string, string>;
  readonly #put = new Map<string, number>();

  constructor(machine: StateMachine, hoards: ReadonlyMap<string, string>) {
    this.#machine = machine;
    this.#hoards = hoards;
  }

  /** Looks behind each change of rules. */
  lostBy({ index, timeMs, command: bytes, reply: answer }: Replayed): string | undefined {
    if (bytes.length === 0) return undefined;
    const { call } = decodeCommand(bytes);
    const [feature = '', name] = call.split('.');
    const reply = decodeReply(answer);
    const into = this.#hoards.get(feature);
    if (into !== undefined && name === 'put' && reply.kind === 'done' && reply.order === index) {
      this.#put.set(into, (this.#put.get(into) ?? 0) + 1);
    }
    if (call !== RULES_CHANGE) return undefined;
    for (const [hoard, put] of this.#put) {
      const there = this.#count(hoard, index, timeMs);
      if (there !== undefined && there !== put) return `${hoard} has ${there} things, and ${put} were put there`;
    }
    return undefined;
  }

  /** `undefined` where no feature of the log has it by this name at that place. */
  #count(hoard: string, index: number, timeMs: number): number | undefined {
    const ask = { player: 0, call: `${hoard}.count`, args: encodeWith(countThings.args, null) };
    const reply = decodeReply(this.#machine.query(encodeQuery(ask), index, timeMs));
    return reply.kind === 'done' ? decodeWith(countThings.value, reply.value) : undefined;
  }
}
