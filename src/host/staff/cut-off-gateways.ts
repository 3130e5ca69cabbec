// Names the gateways that may not know the latest sanctions. `bluemarble player sanctions` prints these warnings.
//
// A gateway decides convergent calls and movement without a log. So it can refuse them only once it has heard of a ban.
import type { NodeCondition, NodeView } from '../../wire/status/world-view.ts';

/** The supervisor hears nothing from such a node, but players may still reach it. */
const UNHEARD: readonly NodeCondition[] = ['silent', 'away'];

export function cutOffGateways(
  nodes: readonly Pick<NodeView, 'name' | 'kind' | 'condition' | 'seesMajority'>[],
): readonly string[] {
  return nodes
    .filter(({ kind, condition, seesMajority }) => kind === 'region' && (UNHEARD.includes(condition) || !seesMajority))
    .map(
      ({ name, seesMajority }) =>
        `Gateway ${name} ${seesMajority ? "doesn't answer" : 'is cut off'}, so it may lack the latest sanctions. ` +
        'Until it is back, its players may still move and make calls that need no log. ' +
        'To end that now, stop the node on its machine.',
    );
}
