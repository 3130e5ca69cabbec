// Changes the witnesses of a placement group, one numbered panel after the other.
//
// `system/placement.ts` calls it. `services/placement/mandate.ts` explains why no lease outlasts its panel.
// Invariant: panel 0 stays until most of its witnesses have enlisted, because the others acknowledge without a mandate.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import { type Enlistment, FORMER_PANELS_MAX } from '../../wire/topology/placement-groups.ts';
import type { Placement } from './state.ts';

/** Returns whether the group has another panel now. */
export function enlistWitness(state: Placement, { witness, version, wanted, living }: Enlistment): boolean {
  const { panels, witnesses } = state;
  // Copies that started from a snapshot have other stamps, because earlier snapshots hold none.
  if (!state.hasEnlisted) state.beginStamps();
  if (panels.number === 0 && witnesses.length > 0) {
    if (witnesses.includes(witness) && !panels.enlisted.includes(witness)) panels.enlisted.push(witness);
    const isBound = (node: NodeId): boolean => panels.enlisted.includes(node) || !living.includes(node);
    if (witnesses.filter(isBound).length < majority(witnesses.length)) return false;
  }
  const isNews = panels.number === 0 || (version > panels.version && wanted.join() !== witnesses.join());
  if (!isNews || wanted.length === 0 || panels.former.length >= FORMER_PANELS_MAX) return false;
  if (witnesses.length > 0) panels.former.push({ number: panels.number, witnesses });
  panels.number += 1;
  panels.version = version;
  panels.enlisted = [];
  state.setWitnesses(wanted);
  return true;
}

export function dismissFormerPanels(state: Placement, below: number): void {
  const { panels } = state;
  panels.former = panels.former.filter(({ number }) => number >= below);
  state.setWitnesses(state.witnesses);
}
