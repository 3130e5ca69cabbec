// Stored logs cross from the former engine to this one, and every copy gets the same state.
import assert from 'node:assert/strict';
import test from 'node:test';
import { changesChecksum } from '../../src/runtime/outcomes/checksum.ts';
import { decodeCommand, decodeReply } from '../../src/wire/calls/command.ts';
import { PREVIOUS_REVISION, REVISE, reviseTo, REVISION } from '../../src/world/core/revision.ts';
import type { VersionedMachine } from '../../src/world/group-machine.ts';
import { filesOf } from '../released/archive.ts';
import { cross, logsOf, type ReleasedLog } from '../released/logs.ts';

const WORLDS = [
  '8791e2f-killed',
  '05569ab-shards',
  '4922014-killed',
  '4922014-grown',
  'e418477-demo',
  'e418477-killed',
];
const known = new Map<string, readonly ReleasedLog[]>();
const logsIn = (world: string) => known.get(world) ?? known.set(world, logsOf(filesOf(world))).get(world) ?? [];
const endOf = ({ entries }: ReleasedLog) => entries.at(-1) ?? assert.fail();
const commandsOf = ({ entries }: ReleasedLog) =>
  entries.filter(({ kind }) => kind === 'command').map(({ index, timeMs, data }) => ({ index, timeMs, command: data }));

function replayed(log: ReleasedLog, options?: { common: number }) {
  const opened = log.open(options);
  for (const entry of commandsOf(log)) opened.machine.apply(entry);
  return opened;
}

function restarted(log: ReleasedLog, { machine }: VersionedMachine) {
  const opened = log.open();
  opened.machine.restore(machine.snapshot());
  return opened;
}

for (const world of WORLDS) {
  test(`copies of ${world} get the same state if they restart before, during or after the crossing`, () => {
    for (const log of logsIn(world).filter(({ entries }) => entries.length > 0)) {
      const first = replayed(log);
      const copies = [first];
      let { index, timeMs } = endOf(log);
      for (const command of first.firstCommands()) {
        copies.push(restarted(log, first));
        // A read shows a converted copy, and must leave no trace in the log.
        copies.at(-1)?.parts();
        const entry = { index: ++index, timeMs: ++timeMs, command };
        const replies = copies.map(({ machine }) => Buffer.from(machine.apply(entry).reply).toString('hex'));
        assert.equal(new Set(replies).size, 1, log.name);
      }
      copies.push(restarted(log, first));
      for (const { machine, revision, former } of copies) {
        assert.deepEqual([revision(), former()], [REVISION, undefined], log.name);
        assert.ok(Buffer.from(machine.snapshot()).equals(first.machine.snapshot()), log.name);
      }
    }
  });
}

test('a command from before the crossing gets its first answer when it is repeated', () => {
  let repeated = 0;
  for (const log of ['05569ab-shards', '4922014-killed'].flatMap(logsIn)) {
    const opened = log.open();
    const lastBySession = new Map();
    for (const entry of commandsOf(log)) {
      const [{ session, player }, reply] = [decodeCommand(entry.command), opened.machine.apply(entry).reply];
      const { kind, order } = decodeReply(reply);
      lastBySession.delete(session);
      if (session > 0 && player > 0 && kind === 'done' && order === entry.index)
        lastBySession.set(session, { entry, reply });
    }
    let { index, timeMs } = cross(opened, [], endOf(log));
    const { entry, reply } = [...lastBySession.values()].toSorted((a, b) => a.entry.index - b.entry.index).at(-1) ?? {};
    if (entry === undefined) continue;
    assert.deepEqual(decodeReply(opened.machine.apply({ ...entry, index: ++index, timeMs }).reply), decodeReply(reply));
    repeated += 1;
  }
  assert.ok(repeated > 5);
});

test('a log of older code answers nobody, and its leader raises it only as far as all nodes know', () => {
  const log = logsIn('4922014-killed').find(({ name }) => name === 'economy') ?? assert.fail();
  const { index, timeMs, command } = commandsOf(log).at(-1) ?? assert.fail();
  const openings = [1, PREVIOUS_REVISION, REVISION].map((common) => {
    const { machine } = replayed(log, { common });
    const first = machine.opening?.();
    if (first !== undefined) machine.apply({ index: index + 1, timeMs, command: first });
    assert.deepEqual([machine.mustWait?.(command, 'command'), machine.dueMs?.(timeMs)], [true, undefined]);
    return [first, machine.opening?.()];
  });
  const previous = reviseTo(PREVIOUS_REVISION);
  assert.deepEqual(openings, [
    [undefined, undefined],
    [previous, undefined],
    [previous, REVISE],
  ]);
});

for (const world of ['e418477-stock', 'e418477-killed']) {
  test(`during an upgrade, this engine decides the entries of ${world} as 0.4.0 did`, () => {
    let own = 0;
    for (const log of logsIn(world)) {
      const copyAt = (common: number) => {
        const changes: number[] = [];
        return { changes, opened: log.open({ common, auditLog: (line) => changes.push(changesChecksum(line)) }) };
      };
      const [old, shared] = [copyAt(REVISION), copyAt(PREVIOUS_REVISION)];
      for (const entry of commandsOf(log)) {
        const [expected, found] = [old, shared].map(({ opened, changes }) => ({
          reply: Buffer.from(opened.machine.apply(entry).reply),
          changes: changes.splice(0),
        }));
        assert.deepEqual(found, expected, `entry ${entry.index} of ${log.name}`);
        if (shared.opened.former() === undefined) own += 1;
      }
      assert.equal(shared.opened.former(), undefined, log.name);
      const isSame = () => Buffer.from(shared.opened.machine.snapshot()).equals(old.opened.machine.snapshot());
      assert.ok(isSame(), log.name);
      const { index, timeMs } = endOf(log);
      for (const { opened } of [old, shared]) opened.machine.apply({ index: index + 1, timeMs, command: REVISE });
      assert.ok(isSame(), `${log.name} after the crossing`);
    }
    assert.ok(own > 50, `this engine has decided ${own} entries`);
  });
}
