// Which parts fit a guarantee: the compiler shows an author a sentence in place of a part that does not.
import type { Capability } from '../core/capability.ts';
import type { Guarantee, Merging, Other } from '../core/plan.ts';
import type { Crdt } from '../merging/crdt.ts';
import type { Layer } from '../layers/layer-api.ts';
import type { Positions } from '../core/positions.ts';
import type { Event } from '../core/push.ts';
import type { Table } from '../core/table.ts';

/** Names that every context has already. */
type Reserved = 'player' | 'now' | 'random' | 'tell' | 'send';

/** Why a part can't be in a feature with this guarantee; `never` where it can. */
type Fault<K extends Guarantee, Name, Part> = Name extends Reserved
  ? `"${Name}" means something else in every call: give it another name`
  : Part extends Positions | { readonly kind: 'pose' }
    ? K extends 'regional'
      ? never
      : 'players stand in regions: make the feature regional'
    : Part extends Capability<unknown, infer Needs>
      ? K extends Needs | (Part extends { readonly '~regional': unknown } ? 'regional' : never)
        ? never
        : `${Name & string} is ${Needs}: a ${K} feature is in another log, and can't change it in one step`
      : K extends Merging
        ? MergingFault<K, Part>
        : Part extends Crdt
          ? `${Name & string} merges copies, but a ${K} feature has one order: make it a table`
          : Part extends Other<infer Theirs, unknown>
            ? K extends Theirs
              ? never
              : `${Name & string} is ${Theirs & string}: a ${K} feature is in another log, and can't read it. Send an event`
            : ShownFault<K, Part>;
/** Places are in regions. */
type ShownFault<K extends Guarantee, Part> = K extends 'regional'
  ? never
  : Part extends Table<unknown, unknown, unknown, unknown, infer Marks>
    ? Marks extends `seen:${infer Column}`
      ? `players see "${Column}" where they stand, in a region: make the feature regional`
      : never
    : Part extends Layer
      ? 'a layer lies in a region: make the feature regional'
      : never;
type MergingFault<K extends Merging, Part> = Part extends Other
  ? `a ${K} feature reads its own tables alone`
  : Part extends { readonly kind: 'settings' }
    ? `a ${K} feature has no log, so its copies couldn't agree on when a setting changes: make it regional or linearizable`
    : Part extends { readonly kind: 'effect' }
      ? `a ${K} feature has no log that could start effects`
      : Part extends Event
        ? `a ${K} feature has no log that could send events`
        : Part extends Table<unknown, unknown, unknown, unknown, infer Marks>
          ? Marks extends `auto:${infer Column}`
            ? `copies of a ${K} feature change apart, so none can count "${Column}" up: choose a key that players bring`
            : Marks extends `unique:${infer Column}`
              ? `copies of a ${K} feature change apart, so none can guarantee that "${Column}" is unique`
              : ShownFault<K, Part>
          : never;

export type Faults<K extends Guarantee, P> = { [Name in keyof P]: Fault<K, Name, P[Name]> }[keyof P];
/** The parts, with a sentence in place of each that does not fit. */
export type Fitting<K extends Guarantee, P> = {
  [Name in keyof P]: [Fault<K, Name, P[Name]>] extends [never] ? P[Name] : Fault<K, Name, P[Name]>;
};

/** What no carrier keeps yet. */
export type Supported<K> = K extends 'ephemeral'
  ? 'only positions are ephemeral so far: choose regional for what a region may forget'
  : K;
