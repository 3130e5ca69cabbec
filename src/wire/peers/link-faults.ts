// Describes the faults that an operator injects into the links between nodes.
//
// `host/faults/network` sends them to each node through its supervisor, and the fault gate applies them. Other nodes
// and players can't send them.
import type { NodeId } from '../../base/id.ts';
import { integer, list, object, oneOf, type Schema } from '../schema.ts';
import { NODES_MAX } from '../topology/topology-calls.ts';

/** The longest that a frame may be held back: beyond it a link is as good as cut. */
export const DELAY_MS_MAX = 10_000;
/** Loss is counted in thousandths of all frames. */
export const LOSS_MAX = 1_000;

/**
 * A fault cuts, delays or drops the frames on one link in one direction.
 *
 * - `cut: 'silent'`: they vanish, as behind a firewall that drops. The connection stands until one end gives
 *   it up as silent; no new one comes up in either direction meanwhile.
 * - `cut: 'reset'`: the connection breaks, and none comes up.
 */
export interface LinkFault {
  readonly cut: 'no' | 'silent' | 'reset';
  readonly delayMs: number;
  /** The delay is longer or shorter by up to this, at random. */
  readonly jitterMs: number;
  /** How many of a thousand frames vanish. */
  readonly lossPerMille: number;
}

export interface FaultyLink extends LinkFault {
  readonly to: NodeId;
}

/** What a supervisor tells a node: from now on these links are faulty, and no others. */
export interface LinkFaults {
  readonly kind: 'link-faults';
  readonly links: readonly FaultyLink[];
}

const lossPerMille = integer(0, LOSS_MAX);
const delayMs = integer(0, DELAY_MS_MAX);
const kind: Schema<LinkFaults['kind']> = oneOf(['link-faults']);
const node = integer(1, 65_535) as Schema<NodeId>;
const cut: Schema<LinkFault['cut']> = oneOf(['no', 'silent', 'reset']);

const fault = { cut, delayMs, jitterMs: delayMs, lossPerMille };

export const linkFault: Schema<LinkFault> = object(fault);
export const linkFaults: Schema<LinkFaults> = object({
  kind,
  links: list(object({ to: node, ...fault }), NODES_MAX),
});
