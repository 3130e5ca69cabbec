// A log that takes one world file after another, with a copy that replays it and one that restarts.
import assert from 'node:assert/strict';
import type { Shape } from '../../src/wire/calls/call-shape.ts';
import { decodeReply, encodeCommand, encodeQuery } from '../../src/wire/calls/command.ts';
import type { AuditLine } from '../../src/wire/staff/audit-log.ts';
import { HELD_GOODS, heldGoods, RELEASE_GOODS, releaseGoods } from '../../src/wire/economy/held-goods.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import { atOnce } from '../../src/base/slices.ts';
import { slicesOf } from '../../src/protocols/state-machine.ts';
import { TIME_ENTRY } from '../../src/runtime/applied-state.ts';
import type { Fault } from '../../src/world/core/entry-work.ts';
import {
  changeRules,
  type FeatureRegistry,
  type FeatureVersions,
  RULES_CHANGE,
  versionOfFeature,
} from '../../src/world/core/feature-versions.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { featureThatReads } from '../../src/world/core/former-layouts.ts';
import { holdings } from '../../src/system/holdings.ts';
import { createVersionedMachine, type VersionedMachine } from '../../src/world/group-machine.ts';
import { catalogueOf } from '../../src/world/core/world-setup.ts';
import { catalogueVersions, withCatalogue } from '../../src/presets/catalogue-versions.ts';
import type { LostValues } from '../../src/world/tables/renaming.ts';

const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };

export class ChangingLog {
  /** The last change has deleted these values. */
  lost: LostValues[] = [];
  /** Has the lines of all copies, also of those that replay the log. */
  readonly audited: AuditLine[] = [];
  /** Counts the entries after which other code decided. */
  codeChanges = 0;
  /** Hears of each exception in a feature or a read. */
  failed: (fault: Fault) => void = () => {};
  readonly #stock: readonly Feature[];
  readonly #files: (readonly Feature[])[];
  readonly #entries: { readonly index: number; readonly timeMs: number; readonly command: Uint8Array }[] = [];
  readonly #revision: number | undefined;
  #live: VersionedMachine;
  #inForce = 0;
  #timeMs = 1_000;

  constructor(first: readonly Feature[], stock: readonly Feature[] = [holdings as Feature], revision?: number) {
    this.#revision = revision;
    this.#stock = stock;
    this.#files = [first];
    this.#live = this.#machine(0);
  }

  /** Returns the sentence of a refusal. */
  publish(file: readonly Feature[]): string | undefined {
    const next = this.#files.push(file) - 1;
    const leader = this.#machine(next);
    leader.machine.restore(this.#live.machine.snapshot());
    return this.#change(next, leader.machine.opening?.() ?? assert.fail('nothing changes'));
  }

  /** Writes the entry as releases did that had no rule for renames. */
  publishAsReleased(file: readonly Feature[]): string | undefined {
    const next = this.#files.push(file) - 1;
    const args = encodeWith(changeRules.args, this.#versionsOf(next));
    return this.#change(next, this.#envelope(0, RULES_CHANGE, args));
  }

  /** Returns the value, or the reason of a refusal. Player 0 is an operator. `owner` names the call's feature. */
  ask(player: number, call: string, said: unknown = null, owner?: string): unknown {
    const [prefix, own = ''] = call.split('.');
    const [of, name] = owner === undefined || owner === prefix ? [prefix, own] : [owner, call];
    const feature = [...this.#stockOf(this.#inForce), ...(this.#files[this.#inForce] ?? [])].find(
      (each) => each.name === of,
    );
    const { args: schema, value } = feature?.commands[name] ?? feature?.queries[name] ?? assert.fail(call);
    const args = encodeWith(schema, said);
    const reply = decodeReply(
      feature?.commands[name] === undefined
        ? this.#live.machine.query(encodeQuery({ player, call, args }), this.#entries.length, this.#timeMs)
        : this.#apply(this.#envelope(player, call, args)),
    );
    return reply.kind === 'done' ? decodeWith(value, reply.value) : reply.reason;
  }

  /** This machine no longer has the first world file. A copy that begins at a checkpoint doesn't need it. */
  loseFirstCode(): void {
    this.#files[0] = [];
  }

  heldGoods(): unknown {
    const query = encodeQuery({ player: 0, call: HELD_GOODS, args: new Uint8Array(0) });
    const reply = decodeReply(this.#live.machine.query(query, this.#entries.length, this.#timeMs));
    return reply.kind === 'done' ? decodeWith(heldGoods.value, reply.value) : reply.reason;
  }

  release(feature: string, player = 0): unknown {
    return this.serve(RELEASE_GOODS, releaseGoods, { feature, force: null }, player);
  }

  /** Makes a command that the log answers by itself. */
  serve<Args>(call: string, shape: Shape<Args, unknown>, args: Args, player = 0): unknown {
    const reply = decodeReply(this.#apply(this.#envelope(player, call, encodeWith(shape.args, args))));
    return reply.kind === 'done' ? decodeWith(shape.value, reply.value) : reply.reason;
  }

  stateOf(name: string): unknown {
    return this.#live.parts().find(({ feature }) => feature.name === name)?.state;
  }

  read(query: Uint8Array): Uint8Array {
    return this.#live.machine.query(query, this.#entries.length, this.#timeMs);
  }

  write(command: Uint8Array): Uint8Array {
    return this.#apply(command);
  }

  pass(ms: number): void {
    this.#timeMs += ms;
    this.#apply(TIME_ENTRY);
  }

  /** The next entry, whatever it asks, then does the work that has become due. */
  passWithoutEntry(ms: number): void {
    this.#timeMs += ms;
  }

  /** Begins a checkpoint, which must not show the entries that follow. */
  beginCheckpoint(): { mustBeAsBegun(): void } {
    const [entries, slices] = [[...this.#entries], slicesOf(this.#live.machine)];
    assert.equal(slices.next().done, false);
    return {
      mustBeAsBegun: () => {
        const { machine } = this.#machine(this.#inForce);
        for (const entry of entries) machine.apply(entry);
        assert.ok(Buffer.concat(atOnce(slices)).equals(machine.snapshot()));
      },
    };
  }

  /** Goes on from a snapshot, which must equal that of a copy that replays the log. */
  restart(): void {
    const [replayed, restarted] = [this.#machine(this.#inForce), this.#machine(this.#inForce)];
    for (const entry of this.#entries) replayed.machine.apply(entry);
    const snapshot = this.#live.machine.snapshot();
    assert.deepEqual(replayed.machine.snapshot(), snapshot);
    restarted.machine.restore(snapshot);
    this.#live = restarted;
  }

  /** Goes on from a stored snapshot of a log that has had these further files. `restart` can't replay such a log. */
  resume(snapshot: Uint8Array, files: readonly (readonly Feature[])[]): void {
    this.#inForce = this.#files.push(...files) - 1;
    // New entries must come after the stored ones.
    this.#entries.length = 100;
    this.#timeMs = 10_000;
    this.reload(snapshot);
  }

  /** Goes on from a snapshot, without a replay. */
  reload(snapshot: Uint8Array = this.#live.machine.snapshot()): void {
    this.#live = this.#machine(this.#inForce);
    this.#live.machine.restore(snapshot);
  }

  #change(next: number, command: Uint8Array): string | undefined {
    this.lost = [];
    const reply = decodeReply(this.#apply(command));
    if (reply.kind !== 'done') return reply.detail ?? reply.reason;
    this.#inForce = next;
    return undefined;
  }

  #envelope(player: number, call: string, args: Uint8Array): Uint8Array {
    const number = this.#entries.length + 1;
    const session = { session: player, sessionExpiresAtMs: 9e12, number, answeredBelow: number };
    return encodeCommand({ ...session, player, call, args });
  }

  #apply(command: Uint8Array): Uint8Array {
    const entry = { index: this.#entries.length + 1, timeMs: this.#timeMs, command };
    this.#entries.push(entry);
    const { reply, hasNewCode } = this.#live.machine.apply(entry);
    if (hasNewCode === true) this.codeChanges += 1;
    return reply;
  }

  #stockOf(file: number): readonly Feature[] {
    return withCatalogue(this.#stock, catalogueOf(this.#files[file] ?? []));
  }

  #versionsOf(file: number): FeatureVersions {
    const own = (this.#files[file] ?? []).map((each) => versionOfFeature(each, String(file)));
    return [...this.#stockOf(file).map((each) => versionOfFeature(each)), ...own];
  }

  #machine(wanted: number): VersionedMachine {
    const rules: FeatureRegistry = {
      founding: this.#versionsOf(0),
      ...(this.#revision !== undefined && { foundingRevision: this.#revision }),
      wanted: this.#versionsOf(wanted),
      find: ({ name, version, code }) =>
        catalogueVersions.find((each) => code === '' && each.name === name && each.version === version) ??
        (code === ''
          ? this.#stock.find((each) => each.name === name)
          : featureThatReads(this.#files[Number(code)] ?? [], { name, version })),
      loses: (lost) => this.lost.push(...lost),
    };
    return createVersionedMachine(
      rules,
      HERE,
      (fault) => this.failed(fault),
      (line) => this.audited.push(line),
    );
  }
}
