// One region as a majority of its copies has it: its log, replayed while it grows, with every version of each row that is shown.
//
// `thing-invariants.ts` has one per region, and holds against it what rules have done and what players were shown.
import { isEqual } from '../../base/bytes.ts';
import type { Notice } from '../../protocols/state-machine.ts';
import { logRules } from '../../services/topology/log-rules.ts';
import { surroundingsOf } from '../../services/topology/surroundings.ts';
import type { RegionPlan, Topology } from '../../services/topology/topology.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { type CommandEnvelope, decodeCommand, decodeReply, type Reply } from '../../wire/calls/command.ts';
import { placeAt } from '../../wire/spot.ts';
import { thingId } from '../../wire/space/things.ts';
import type { Feature } from '../../world/core/feature.ts';
import { createVersionedMachine, type VersionedMachine } from '../../world/group-machine.ts';
import { readable } from '../../world/core/replies.ts';
import { type ShownRow, SHOWN_PUSH } from '../../world/hooks/shown-rows.ts';
import type { KnownEntry } from '../checks/log-history.ts';
import type { RegionHistory } from '../checks/region-history.ts';

/** A row as an entry left it. */
export interface RowVersion {
  readonly log: number;
  readonly index: number;
  /** When it was found to be committed. */
  readonly atUs: number;
  readonly row: ShownRow;
}

/** An entry, and what came of it. */
export interface CommittedEntry {
  readonly index: number;
  readonly timeMs: number;
  readonly command: CommandEnvelope | undefined;
  readonly reply: Reply | undefined;
  readonly notices: readonly Notice[];
  /** Rows that waited for a turn before, and wait for none now: `column key`. Those that are gone are not among them. */
  readonly asleep: readonly string[];
  /** Where a row stood before; `undefined` for one that stood nowhere. */
  placeOf(id: string): Place | undefined;
}

export class CommittedRegion {
  readonly number: number;
  /** Of the last entry. */
  timeMs = 0;
  /** Of the first entry. */
  beganMs = 0;
  readonly #history: RegionHistory;
  readonly #machine: VersionedMachine;
  readonly #judge: (entry: CommittedEntry) => void;
  readonly #nowUs: () => number;
  readonly #versions = new Map<string, RowVersion[]>();
  #applied = 0;
  #waiting: ReadonlySet<string> = new Set();

  constructor(o: {
    readonly plan: RegionPlan;
    readonly topology: Topology;
    readonly features: readonly Feature[];
    readonly history: RegionHistory;
    readonly judge: (entry: CommittedEntry) => void;
    readonly nowUs: () => number;
  }) {
    this.number = o.plan.number;
    this.#history = o.history;
    this.#judge = o.judge;
    this.#nowUs = o.nowUs;
    this.#machine = createVersionedMachine(logRules(o.plan, o), surroundingsOf(o.topology, o.plan.number));
  }

  /** Applies what has been committed since the last call. */
  catchUp(): void {
    while (this.#applied < this.#history.committed.sequence) {
      const sequence = this.#applied + 1;
      const entry = this.#history.at({ epoch: this.#history.epochAt(sequence) ?? 0, sequence });
      if (entry === undefined) return;
      this.#applied = sequence;
      this.#apply(sequence, entry);
    }
  }

  /** All that the row was, the newest last. */
  versionsOf(id: string): readonly RowVersion[] {
    return this.#versions.get(id) ?? [];
  }

  /** Of each row that was ever shown: as it is, and as it was at any time since then. */
  *since(atUs: number): Iterable<readonly [id: string, versions: readonly ShownRow[]]> {
    for (const [id, versions] of this.#versions) {
      const first = versions.findLastIndex((version) => version.atUs <= atUs);
      // Before its first version it was nowhere.
      const before = first < 0 ? versions.slice(0, 1).map(({ row }) => ({ ...row, place: null })) : [];
      yield [id, [...before, ...versions.slice(Math.max(0, first)).map(({ row }) => row)]];
    }
  }

  /** Rows that will have a turn: `table.column` and their key, as JSON. */
  get waiting(): ReadonlySet<string> {
    return this.#waiting;
  }

  #apply(index: number, { timeMs, data, reply: given }: KnownEntry): void {
    const { reply, notices } = this.#machine.machine.apply({ index, timeMs, command: data });
    if (given !== undefined && !isEqual(given, reply))
      this.#history.broken('REPLAY', `entry ${index} is answered otherwise when it is replayed`);
    this.timeMs = timeMs;
    this.beganMs ||= timeMs;
    const before = this.#waiting;
    const due = this.#machine.space.looking(Number.MAX_SAFE_INTEGER).flatMap((looking) => looking.due);
    this.#waiting = new Set(due.map(({ at, key }) => `${at} ${key}`));
    const changed = notices.flatMap(({ push, value }) =>
      push === SHOWN_PUSH ? (value as { readonly rows: readonly ShownRow[] }).rows : [],
    );
    const gone = new Set(changed.flatMap(({ place, key }) => (place === null ? [JSON.stringify(key)] : [])));
    this.#judge({
      index,
      timeMs,
      command: data.length === 0 ? undefined : readable(data, decodeCommand),
      reply: data.length === 0 ? undefined : decodeReply(reply),
      notices,
      asleep: [...before].filter((row) => !this.#waiting.has(row) && !gone.has(row.slice(row.indexOf(' ') + 1))),
      placeOf: (id) => {
        const place = this.versionsOf(id).at(-1)?.row.place;
        return place === undefined || place === null || typeof place === 'number' ? undefined : placeAt(place, timeMs);
      },
    });
    for (const row of changed) this.#keep(index, row);
  }

  #keep(index: number, row: ShownRow): void {
    const id = thingId({ of: row.of, key: JSON.stringify(row.key) });
    const version = { log: this.number, index, atUs: this.#nowUs(), row };
    const versions = this.#versions.get(id);
    if (versions === undefined) this.#versions.set(id, [version]);
    else versions.push(version);
  }
}
