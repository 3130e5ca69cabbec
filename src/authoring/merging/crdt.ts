// `crdt(mapOf(ORSet))`: the state of a feature as one of the convergent types, for what merged tables can't say.
//
// `merging-feature.ts` opens it. The bytes are those of a `convergentFeature()` with the same type, so such a feature can be
// written anew without a change to what it has saved.
import type { AnyKind } from '../../protocols/crdt/or-map.ts';
import type { State } from '../../protocols/crdt/state.ts';
import type { ErrandCall } from '../../world/convergent/feature.ts';
import type { PartKind } from '../core/part-kind.ts';

/** A CRDT as a part of a feature. `crdt()` makes one. */
export interface Crdt<View = unknown> {
  readonly kind: 'crdt';
  readonly type: AnyKind<View>;
  readonly personal: PersonalCopy<View> | undefined;
}

/** Finds a player's data in a CRDT, for exports and erasures. BlueMarble can't find it by itself. */
export interface PersonalCopy<View> {
  /** Returns the player's data as rows, for an export. */
  rows(all: View, player: number): readonly Readonly<Record<string, unknown>>[];
  /** Removes what the player wrote. `replica` is the number of the copy that makes the change. */
  erase(all: View, player: number, replica: number): void;
}

interface Viewed {
  readonly state: State;
}

/** Stores the whole state of a convergent or tunable feature in one CRDT. Such a feature can't have tables, too. */
export function crdt<View extends Viewed>(type: AnyKind<View>, personal?: PersonalCopy<View>): Crdt<View>;
/**
 * Stores a feature's whole state in one CRDT, with narrower types for its keys and values. For example:
 * `crdt<ORMap<ORSet<string>, number>>(mapOf(ORSet))`.
 */
export function crdt<View extends Viewed>(type: AnyKind<Viewed>, personal?: PersonalCopy<View>): Crdt<View>;
export function crdt(type: AnyKind<Viewed>, personal?: PersonalCopy<never>): Crdt<never> {
  return { kind: 'crdt', type: type as AnyKind<never>, personal };
}

/** The additional context of a command in a feature that stores a CRDT. */
export interface ChangingCopy {
  /** The number of the copy that runs the command. Pass it as the first argument to methods that change the CRDT. */
  readonly replica: number;
  /** The number of this change at this copy. Later changes have higher numbers. */
  readonly order: number;
  /**
   * Makes a reliable call to a command of a feature in a log, and retries until it's answered. The command runs at
   * least once, so a repeat must change nothing.
   */
  errand<Args>(call: ErrandCall<Args>, args: Args): void;
}

/** No log has such a part, so the kind brings nothing to one. */
export const crdtKind: PartKind<Crdt> = { name: 'crdt' };
