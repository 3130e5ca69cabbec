// Records which data folder each node had when the others first met it.
//
// `services/topology/incarnations` decides with these records. The handshake carries a node's own, and a message
// carries the others. A node's file uses the same schema.
import type { NodeId } from '../../base/id.ts';
import { boolean, type Infer, integer, list, object, type Schema, text } from '../schema.ts';
import { NODES_MAX } from '../topology/topology-calls.ts';

export const INCARNATION_BYTES = 16;
/** Former members are remembered too, so a world that grows may come to use every ID. */
const KNOWN_MAX = 65_535;
/** Of the last 16 times that the largest world began from a backup. */
export const FORMER_MAX: number = 16 * NODES_MAX;

/** In hexadecimal. */
const word: Schema<string> = text(2 * INCARNATION_BYTES, 2 * INCARNATION_BYTES, /^[0-9a-f]+$/, 'must be hexadecimal');

/** Folders of the time before a world began from a backup, the newest first. */
export const formerIncarnations: Schema<readonly string[]> = list(word, FORMER_MAX);

/** A data folder, from its first start until it is lost, by the random word that is written at its birth. */
const knownNode = object({
  node: integer(1, 65_535) as Schema<NodeId>,
  incarnation: word,
  /** Enough other nodes have written it down: no other folder can ever be settled under the same id. */
  isSettled: boolean(),
});
export type KnownNode = Infer<typeof knownNode>;
export type Claim = Omit<KnownNode, 'node'>;
export const knownNodes = list(knownNode, KNOWN_MAX);
