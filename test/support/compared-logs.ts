// One log of stock features, decided by the code of a release and by today's: entry by entry both must come to the same.
//
// `released-*.test.ts` play random calls on it. Copies of both releases stand in one group while a world is upgraded.
// If they differ, a rule, a sentence or a saved byte is another than it was:
// `test/released/README.md`.
import assert from 'node:assert/strict';
import type { AuditLine, Fact } from '../../src/wire/staff/audit-log.ts';
import { PREVIOUS_REVISION } from '../../src/world/core/revision.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import type { Surroundings } from '../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import type { StockCode } from '../released/former-code.ts';
import { type Answer, AskedGroup, reasonOf, serviceCommand } from './asked-group.ts';
import { NOWHERE } from './entry-context.ts';

const TODAY: StockCode = { stockFeatures, onlyThese, createVersionedMachine };

/** With what its audit log says. */
class AuditedLog extends AskedGroup {
  #lines: AuditLine[] = [];
  /** What an archive has of each thing. */
  readonly things = new Map<string, Fact['row']>();

  constructor(code: StockCode, names: readonly string[], here: Surroundings) {
    super(stockFeatures.filter(({ name }) => names.includes(name)));
    const features = code.stockFeatures.filter(({ name }) => names.includes(name));
    const auditLog = (line: AuditLine): void => void this.#lines.push(line);
    const rules = { ...code.onlyThese(features), foundingRevision: PREVIOUS_REVISION };
    this.machine = code.createVersionedMachine(rules, here, undefined, auditLog).machine;
  }

  /** The moves of the last entry, and the things that it changed. */
  takeAuditLog(): { readonly moves: readonly unknown[]; readonly changed: readonly string[] } {
    const lines = this.#lines;
    this.#lines = [];
    const changed = lines
      .flatMap(({ facts = [] }) => facts)
      .map(({ of, key, row }) => {
        this.things.set(`${of} ${key}`, row);
        return `${of} ${key}`;
      });
    const moves = lines.filter((line) => line.moves.length > 0).map(({ facts: _facts, ...line }) => line);
    return { moves, changed };
  }

  dueMs(): number | undefined {
    return this.machine.dueMs?.(this.timeMs);
  }
}

export class ComparedLogs {
  readonly today: AuditedLog;
  readonly #former: AuditedLog;
  /** A copy of the release that is loaded from what today's code saved. Until then some lists of it are in another order. */
  readonly #opened: AuditedLog;
  /** Each call with what it came to, and each push. */
  readonly seen: Set<string>;

  constructor(o: {
    readonly former: StockCode;
    readonly features: readonly string[];
    readonly seen: Set<string>;
    readonly here?: Surroundings;
  }) {
    const { former, features, here = NOWHERE } = o;
    this.seen = o.seen;
    this.today = new AuditedLog(TODAY, features, here);
    this.#former = new AuditedLog(former, features, here);
    this.#opened = new AuditedLog(former, features, here);
  }

  play(player: number, call: string, args: unknown): Answer {
    return this.#apply(call, this.today.command(player, call, args, { sessionExpiresAtMs: Number.MAX_SAFE_INTEGER }));
  }

  /** One of our own services asks. */
  serve(call: string, args: Uint8Array): void {
    const command = serviceCommand(call, args);
    assert.deepEqual(this.today.apply(command), this.#former.apply(command));
    this.#mustBeAlike(call);
  }

  pass(ms: number): void {
    this.today.timeMs += ms;
    this.#former.timeMs += ms;
  }

  /** `player` 0 is an operator. */
  look(player: number, call: string, args: unknown = null): void {
    assert.deepEqual(
      this.today.query(player, call, args),
      this.#opened.query(player, call, args),
      `${call} after entry ${this.today.index}`,
    );
  }

  /** What is looked up next is compared with what the release finds in today's bytes. */
  open(): void {
    const { index, timeMs, machine } = this.today;
    this.#opened.machine.restore(machine.snapshot());
    Object.assign(this.#opened, { index, timeMs });
    assert.equal(this.today.dueMs(), this.#opened.dueMs());
  }

  /** Each goes on with what the other has saved. */
  swap(): void {
    const [today, former] = [this.today.machine.snapshot(), this.#former.machine.snapshot()];
    this.today.machine.restore(former);
    this.#former.machine.restore(today);
  }

  #apply(call: string, command: Uint8Array): Answer {
    const [answer, before] = [this.today, this.#former].map((log) => log.answer(call, log.apply(command))) as [
      Answer,
      Answer,
    ];
    assert.deepEqual(answer, before, `entry ${this.today.index}: ${call}`);
    this.#mustBeAlike(call);
    this.seen.add(`${call} ${reasonOf(answer)}`);
    return answer;
  }

  #mustBeAlike(call: string): void {
    const [today, former] = [this.today, this.#former];
    const at = `entry ${today.index}: ${call}`;
    assert.deepEqual(today.notices, former.notices, at);
    for (const { push } of today.notices) this.seen.add(`push ${push}`);
    const [auditLog, booksBefore] = [today.takeAuditLog(), former.takeAuditLog()];
    assert.deepEqual(auditLog.moves, booksBefore.moves, at);
    for (const thing of [...auditLog.changed, ...booksBefore.changed]) {
      assert.deepEqual(today.things.get(thing), former.things.get(thing), `${at}: ${thing}`);
    }
    assert.ok(Buffer.from(today.machine.snapshot()).equals(former.machine.snapshot()), `${at} leaves other bytes`);
    assert.equal(today.dueMs(), former.dueMs(), at);
  }
}
