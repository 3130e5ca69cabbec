// Gives a mutated message to a running member of a group or region, at the moment when the true one is sent.
//
// Members trust each other, so a well-formed lie may break an invariant and stop its receiver. Nothing else may throw.
import assert from 'node:assert/strict';
import { InvariantError } from '../../../src/base/errors.ts';
import type { NodeId } from '../../../src/base/id.ts';
import { encodeMarker, momentOfEntry } from '../../../src/base/moment.ts';
import type { Random } from '../../../src/base/random.ts';
import * as primary from '../../../src/protocols/primary/codec.ts';
import * as raft from '../../../src/protocols/raft/codec.ts';
import { anyOf } from '../../support/odd-values.ts';
import { Cluster } from '../../support/raft-cluster.ts';
import { RegionCluster } from '../../support/region-cluster.ts';
import { ByteSample } from '../byte-sample.ts';
import { type Case, type Draw, judge } from '../target.ts';

/** The receiver goes on for these times after the message. */
const LATER_MS = [0, 100, 5_000];

/** Hears each message of a play. `lie` makes a case of it. */
type Listener = (kind: string, lie: (random: Random) => Case) => void;

/** Ends a play, so that its members stay as they are. */
class Interruption extends Error {}

const PLAYS = [playGroup, playRegion].map((play) => {
  const kinds: string[] = [];
  play((kind) => kinds.push(kind));
  return { play, turnsByKind: [...Map.groupBy(kinds.keys(), (turn) => kinds[turn]).values()] };
});

export const draw: Draw = (random) => {
  const { play, turnsByKind } = anyOf(random, PLAYS);
  let left = anyOf(random, anyOf(random, turnsByKind));
  let drawn: Case | undefined;
  const listener: Listener = (_kind, lie) => {
    if (left-- > 0) return;
    drawn = lie(random);
    throw new Interruption();
  };
  assert.throws(() => play(listener), Interruption);
  return drawn ?? assert.fail();
};

function playGroup(listener: Listener): void {
  const cluster = new Cluster({ size: 3, spare: 1, seed: 1, raft: { snapshotChunkBytes: 100 } });
  cluster.cut = (from, to, sent) => {
    const bytes = new raft.MessageEncoder().encode(sent);
    listener(
      kindOf(sent),
      lieOf(bytes, raft.decodeMessage, (message) => hearInGroup(cluster, from, to, message)),
    );
    return false;
  };
  const leader = cluster.elect();
  const steps = [
    () => cluster.propose(leader, 'first'),
    () => cluster.checkpoint(leader, 0),
    () => cluster.act(leader, (node) => node.mark(encodeMarker(1.7e9), 1.7e12)),
    () => cluster.reconfigure(leader, [1, 2, 3, 4]),
    () => cluster.live.map((member) => cluster.read(member, 1)),
    () => cluster.act(leader, (node) => node.transferAway(cluster.nowMs)),
  ];
  for (const step of steps) {
    step();
    cluster.run(60);
  }
}

function hearInGroup(cluster: Cluster, from: NodeId, to: NodeId, message: ReturnType<typeof raft.decodeMessage>): void {
  const { node } = cluster.member(to);
  node.receive(from, message, cluster.nowMs);
  for (const nowMs of LATER_MS.map((ms) => cluster.nowMs + ms)) {
    node.tick(nowMs);
    const { write, afterWrite, install } = node.collect();
    write?.entries.forEach(momentOfEntry);
    node.persisted(afterWrite, nowMs);
    if (install !== undefined) node.installed(nowMs);
  }
}

function playRegion(listener: Listener): void {
  const cluster = new RegionCluster({ size: 3, seed: 1, delayMsMax: 2, syncMsMax: 1, lost: 0, doubled: 0 });
  cluster.cut = (from, to, sent) => {
    const bytes = primary.encodeMessage(sent);
    listener(
      kindOf(sent),
      lieOf(bytes, primary.decodeMessage, (message) => hearInRegion(cluster, from, to, message)),
    );
    return false;
  };
  cluster.until(() => cluster.serving !== undefined, 10_000, 'a primary serves');
  const serving = cluster.serving ?? assert.fail();
  const replica = cluster.live.find((member) => member !== serving) ?? assert.fail();
  const steps = [
    () => cluster.propose(serving, 'first'),
    () => cluster.wipe(replica),
    () => cluster.checkpoint(serving, 0),
    () => cluster.restart(replica),
    () => cluster.propose(serving, 'second'),
  ];
  for (const step of steps) {
    step();
    cluster.run(150);
  }
}

function hearInRegion(
  cluster: RegionCluster,
  from: NodeId,
  to: NodeId,
  message: ReturnType<typeof primary.decodeMessage>,
): void {
  const member = cluster.members.get(to) ?? assert.fail();
  const { copy } = member;
  copy.receive(from, message, { nowMs: cluster.clockOf(member), wallMs: cluster.nowMs });
  for (const nowMs of LATER_MS.map((ms) => cluster.clockOf(member) + ms)) {
    copy.tick(nowMs);
    const { write, afterWrite, install } = copy.collect();
    write?.entries.forEach(momentOfEntry);
    copy.persisted(afterWrite, nowMs);
    if (install !== undefined) copy.installed(nowMs);
  }
}

function kindOf({ kind, entries }: { kind: string; entries?: readonly { kind: string }[] }): string {
  return `${kind} ${entries?.[0]?.kind}`;
}

function lieOf<Message>(valid: Uint8Array, decode: (bytes: Uint8Array) => Message, hear: (message: Message) => void) {
  return (random: Random): Case => {
    const bytes = new ByteSample(valid, decode).mutated(random);
    return () => {
      try {
        return judge(() => decode(bytes), hear);
      } catch (cause) {
        if (cause instanceof InvariantError) return 'stopped';
        throw cause;
      }
    };
  };
}
