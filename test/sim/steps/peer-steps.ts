// Carries the frames between the nodes of a scenario, each as one step of its harness.
import type { NodeId } from '../../../src/base/id.ts';
import type { Peers } from '../../../src/runtime/ports.ts';
import { decodePeerMessage, type PeerMessage } from '../../../src/wire/peers/peer.ts';
import type { Harness } from './harness.ts';

/** Returns the name of a node's party. */
export function nameOf(node: NodeId): string {
  return `node ${node}`;
}

/** Returns one node's links. `arrives` runs in the process that the message has reached. */
export function peersIn(harness: Harness, arrives: (to: NodeId, message: PeerMessage) => void): Peers {
  const send: Peers['send'] = (to, frame) => harness.send(nameOf(to), () => arrives(to, decodePeerMessage(frame)));
  return { send, flush() {}, connected: () => true, listen() {}, close: () => Promise.resolve() };
}
