// A supervisor's answer to an operator who changes the topology: types alone.
//
// `host/growth/change-desk.ts` gives it. Commands and the dashboard read it.

export type ChangeAnswer =
  /** The change is durable in the topology. `risks` names the machines that the world can't lose afterwards. */
  | {
      readonly kind: 'wished';
      readonly risks?: readonly string[];
      /** Says what a drain leaves to the operator. */
      readonly warnings?: readonly string[];
      readonly isChanged: boolean;
      readonly revision: number;
    }
  /** `awaited` has a clause for each unfinished step, `problems` has those of the whole world, and `zone` is a split's. */
  | {
      readonly kind: 'wish-progress';
      readonly awaited: readonly string[];
      readonly problems: readonly string[];
      readonly zone?: string;
    }
  /** The change may be in the topology or not. Asking again is safe. */
  | { readonly kind: 'later'; readonly sentence: string }
  /** With `endsByItself`, other work is in the way, and the command asks again. */
  | {
      readonly kind: 'refused';
      readonly sentence: string;
      readonly isUsage?: boolean;
      readonly endsByItself?: boolean;
    };
