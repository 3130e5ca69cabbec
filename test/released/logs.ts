// What the logs of released worlds come to in the state machines of this tree, without any process.
//
// A test compares it with what the release itself came to. As a program it prints that, for the facts of a
// world: run by a checkout of the release that wrote it. See README.md.
import assert from 'node:assert/strict';
import { crc32c } from '../../src/base/crc32c.ts';
import type { Entry } from '../../src/protocols/raft/messages.ts';
import type { StateMachine } from '../../src/protocols/state-machine.ts';
import { readCheckpoint } from '../../src/runtime/checkpoints.ts';
import { stateWithoutHead } from '../../src/runtime/copy-journal.ts';
import { nextSector, readChanges, recordAt } from '../../src/runtime/journal-record.ts';
import { digestWith } from '../../src/runtime/applied-state.ts';
import { changesChecksum } from '../../src/runtime/outcomes/checksum.ts';
import { logRules } from '../../src/services/topology/log-rules.ts';
import { surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { parseTopology, type Topology } from '../../src/services/topology/topology.ts';
import { decodeCommand, encodeCommand } from '../../src/wire/calls/command.ts';
import type { AuditLine } from '../../src/wire/staff/audit-log.ts';
import { type FeatureVersions, RULES_CHANGE, RULES_JOIN } from '../../src/world/core/feature-versions.ts';
import { createVersionedMachine, type VersionedMachine } from '../../src/world/group-machine.ts';
import { type Files, filesOf } from './archive.ts';
import { codeOfWorld } from './world-code.ts';

/** So often the digest of the replies is noted: the first that differs tells about where a log parted. */
const NOTED_EVERY = 4_096;
/** Of a command's arguments that are garbled. */
const GARBLED_BYTES_MAX = 48;
const DAY_MS = 86_400_000;
/** A text that 8791e2f refused is taken by now: no gateway of then has let one through. */
const WIDENED: ReadonlySet<string> = new Set(['chat.say']);

export interface LogEnd {
  readonly entries: number;
  /** The digest of all replies after each 4,096 entries, and at the end. */
  readonly replies: readonly number[];
  /** The hash of the state at the end. */
  readonly state: number;
  /** The digest of what each of its calls is answered then, with arguments that are cut off or garbled. */
  readonly garbled: Readonly<Record<string, number>>;
}

/** The log of a group or region, out of the copy that reaches back furthest. */
export interface ReleasedLog {
  readonly number: number;
  readonly name: string;
  readonly entries: readonly Entry[];
  /** The checkpoint before the first entry. It's `undefined` if the log is whole. */
  readonly start: Saved | undefined;
  /** The checkpoints of all copies. */
  readonly saved: readonly Saved[];
  /** Returns a machine before the first entry. With a `common` revision, it's a node's copy during an upgrade. */
  open(options?: { readonly common?: number; readonly auditLog?: (line: AuditLine) => void }): VersionedMachine;
  /** By which today's code would decide it. */
  readonly today: FeatureVersions;
}

interface Saved {
  readonly path: string;
  readonly index: number;
  readonly digest: number;
  readonly state: Uint8Array;
}

/** By group and region. Each checkpoint on the way must be what the release saved there. */
export function logEndsOf(files: Files): Readonly<Record<string, LogEnd>> {
  return Object.fromEntries(logsOf(files).map((log) => [log.name, replayed(log)]));
}

/** Sums the goods and rows that each log's entries have changed. Nodes compare these during an upgrade. */
export function changesOf(files: Files): Readonly<Record<string, number>> {
  const sums = logsOf(files).map(({ name, entries, open }) => {
    let sum = 0;
    const { machine } = open({ auditLog: (line) => (sum = (Math.imul(sum, 31) + changesChecksum(line)) | 0) });
    for (const { index, timeMs, kind, data: command } of entries)
      if (kind === 'command') machine.apply({ index, timeMs, command });
    return [name, sum] as const;
  });
  return Object.fromEntries(sums);
}

export function logsOf(files: Files): readonly ReleasedLog[] {
  const topology = parseTopology(JSON.parse(textOf(files, 'topology.json')));
  const code = codeOfWorld(files);
  const { groups, regions } = topology;
  const ofGroups = groups.map((group) => ({ ...group, holders: group.members, folder: () => '' }));
  const ofRegions = regions.map((region) => {
    return { ...region, holders: region.copies, folder: () => `regions/${region.name}/` };
  });
  const journals = new Map<string, ReadonlyMap<number, readonly Entry[]>>();
  return [...ofGroups, ...ofRegions].map(({ holders, folder, ...plan }) => {
    const { number, name } = plan;
    const folders = holders.map((id) => `${topology.nodes.find((node) => node.id === id)?.name}/${folder()}`);
    const copies = folders.map((each) => {
      const journal = journals.get(each) ?? journalIn(files, each);
      journals.set(each, journal);
      return journal.get(number) ?? [];
    });
    const saved = folders.flatMap((each) => checkpointsIn(files, each, { name, topology }));
    const whole = copies.find(([first]) => first?.index === 1);
    const entries = whole ?? copies[0] ?? [];
    const start = saved.find(({ index }) => index + 1 === entries[0]?.index);
    assert.ok(whole ?? start, `a copy has all of ${name}, or all since a checkpoint`);
    const rules = logRules(plan, { ...code, topology });
    const open: ReleasedLog['open'] = ({ common, auditLog } = {}) => {
      const opened = createVersionedMachine(
        common === undefined ? rules : { ...rules, commonRevision: () => common },
        surroundingsOf(topology, number),
        () => {},
        auditLog,
      );
      if (start !== undefined) opened.machine.restore(start.state);
      return opened;
    };
    return { number, name, entries, start, saved, open, today: rules.wanted ?? [] };
  });
}

/** Applies a log's entries, and then those that take it over. Returns the place of the last one. */
export function cross({ machine, firstCommands }: VersionedMachine, entries: readonly Entry[], end = entries.at(-1)) {
  for (const { index, timeMs, kind, data: command } of entries)
    if (kind === 'command') machine.apply({ index, timeMs, command });
  let { index = 0, timeMs = 0 } = end ?? {};
  for (const command of firstCommands()) machine.apply({ index: ++index, timeMs, command });
  return { index, timeMs };
}

function replayed({ open, start, entries, saved }: ReleasedLog): LogEnd {
  const { machine } = open();
  const replies: number[] = [];
  let digest = start?.digest ?? 0;
  for (const { index, timeMs, kind, data: command } of entries) {
    if (kind === 'command') digest = digestWith(digest, machine.apply({ index, timeMs, command }).reply);
    if (index % NOTED_EVERY === 0 || index === entries.at(-1)?.index) replies.push(digest);
    for (const { path, ...there } of saved.filter((each) => each.index === index)) {
      assert.equal(digest, there.digest, `the replies up to ${path}`);
      assert.ok(Buffer.from(machine.snapshot()).equals(there.state), `the state in ${path}`);
    }
  }
  const state = crc32c(machine.snapshot());
  return { entries: entries.length, replies, state, garbled: answersToGarbled(machine, entries) };
}

/** Gateways let none of these through, so that no log has what a description says of them. */
function answersToGarbled(machine: StateMachine, entries: readonly Entry[]): LogEnd['garbled'] {
  const { index: last = 0, timeMs = 0 } = entries.at(-1) ?? {};
  const commands = entries.filter(({ kind }) => kind === 'command').map(({ data }) => decodeCommand(data));
  const firsts = new Map(commands.reverse().map((command) => [command.call, command]));
  const digests: Record<string, number> = {};
  let index = last;
  for (const command of firsts.values()) {
    // A log stops at rules that its release doesn't know.
    if (WIDENED.has(command.call) || [RULES_CHANGE, RULES_JOIN].includes(command.call)) continue;
    let digest = 0;
    const all = Buffer.from(command.args);
    for (let at = 0; at < Math.min(all.length, GARBLED_BYTES_MAX); at++) {
      const other = (byte: number): Buffer =>
        Buffer.concat([all.subarray(0, at), Buffer.of(byte), all.subarray(at + 1)]);
      for (const args of [all.subarray(0, at), other(0), other(0x7f), other(0xff)]) {
        index += 1;
        // A session of its own: nothing that was answered before is repeated.
        const session = { session: index, sessionExpiresAtMs: timeMs + DAY_MS, number: 1, answeredBelow: 1 };
        const asked = encodeCommand({ ...command, ...(command.session === 0 ? {} : session), args });
        digest = digestWith(digest, machine.apply({ index, timeMs, command: asked }).reply);
      }
    }
    digests[command.call] = digest;
  }
  return digests;
}

/** All entries that are still in its files, by the number of their log: also those that a checkpoint has freed. */
export function journalIn(files: Files, folder: string): ReadonlyMap<number, readonly Entry[]> {
  const logs = new Map<number, Entry[]>();
  for (const name of namesIn(files, folder, 'journal-')) {
    const bytes = files.get(name) ?? new Uint8Array(0);
    for (let record = recordAt(bytes, 0); record !== undefined; record = recordAt(bytes, nextSector(record.end))) {
      for (const item of readChanges(bytes, record)) {
        if (item.kind !== 'write') continue;
        const { reset, entries } = item.write;
        const log = reset === undefined ? (logs.get(item.group) ?? []) : [];
        const first = entries[0]?.index ?? Infinity;
        while ((log.at(-1)?.index ?? 0) >= first) log.pop();
        for (const entry of entries) log.push(entry);
        logs.set(item.group, log);
      }
    }
  }
  return logs;
}

function checkpointsIn(
  files: Files,
  folder: string,
  { name: log, topology }: { readonly name: string; readonly topology: Topology },
): readonly Saved[] {
  // The term begins with a zero, unlike the number in `economy-2`.
  return namesIn(files, folder, `checkpoint-${log}-0`).map((path) => {
    const disk = { names: () => [path], path: () => path, read: () => files.get(path) ?? new Uint8Array(0) };
    const { index, digest, state } = readCheckpoint(disk, path, topology.world);
    return { path, index, digest, state: folder.includes('regions/') ? stateWithoutHead(state) : state };
  });
}

function namesIn(files: Files, folder: string, prefix: string): readonly string[] {
  return [...files.keys()].filter((name) => name.startsWith(folder + prefix)).sort();
}

function textOf(files: Files, name: string): string {
  return Buffer.from(files.get(name) ?? []).toString();
}

if (import.meta.main) {
  for (const world of process.argv.slice(2))
    console.log(JSON.stringify({ logs: logEndsOf(filesOf(world)), changes: changesOf(filesOf(world)) }));
}
