// A fault planted on purpose: a small change of the sources that a careful reader might miss.
//
// The lists beside this file hold them; `cli/sim-planted.ts` runs the simulator on sources changed so, in
// memory and one by one, to prove that the simulator would notice. What runs otherwise holds none. A
// text that no longer stands exactly once in its file ends the run: the planted fault must then follow.
import type { GrowthKind } from '../../src/sim/plan/plan.ts';

export interface PlantedFault {
  readonly name: string;
  /** What goes wrong, in words. */
  readonly what: string;
  readonly changes: readonly PlantedChange[];
}

/**
 * A fault is looked for in those runs that reach what it changes, so that no time is lost on others: where
 * regions live, all of them, those where players walk, also among things and beasts, or all with an economy of several logs; where none do, all,
 * those whose members may change, or those that read by lease; or where features without one order live, or the
 * code of the world changes, whoever lives there. `overload`: where leaders admit few commands.
 * `steps`: in no world, but in conversations of logs with a fault at every step.
 */
export type Worlds =
  | 'groups'
  | 'members'
  | 'leases'
  | 'regions'
  | 'walkers'
  | 'wilds'
  | 'shards'
  | 'stores'
  | 'new-code'
  | 'overload'
  | 'growth'
  | 'steps';

export interface SoughtFault extends PlantedFault {
  readonly worlds: Worlds;
  /** With `growth`, only runs whose operator takes this step are tried. */
  readonly step?: GrowthKind;
}

export interface PlantedChange {
  /** Below `src`. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
  /** The change only removes a second safeguard. A run that fails with such changes alone hasn't found the fault. */
  readonly isSafeguard?: true;
}
