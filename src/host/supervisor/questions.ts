// The questions that an operator's command may ask a supervisor, and their answers.
//
// `ask-supervisor.ts` sends them, and `operator.ts` answers.
import type { LinkFault } from '../../wire/peers/link-faults.ts';
import type { LockedName } from '../../stock/locks.ts';
import type { NamedSaga, ShardView } from '../status/audits.ts';
import type { NodeAction } from './node-process.ts';
import type { RealmView, WorldView } from '../status/view.ts';
import type { Skip } from '../../wire/status/hangs.ts';

export type Question =
  /** With `realm`, the command shows the logs of that realm. The answer is the same. */
  | { readonly kind: 'status'; readonly realm?: string | undefined }
  /** Where the world is seen in a browser. */
  | { readonly kind: 'page' | 'game-page' }
  | { readonly kind: NodeAction; readonly nodes: readonly string[] }
  /** `sides` as `partition.ts` reads them. */
  | { readonly kind: 'partition'; readonly sides: string; readonly fault: LinkFault }
  /** `only` names one fault. */
  | { readonly kind: 'heal'; readonly only?: string }
  | SkipQuestion
  /** Saves all regions, unless it names one. */
  | { readonly kind: 'checkpoint'; readonly region?: string }
  | { readonly kind: 'transfer'; readonly group: string; readonly node: string }
  /** `region`: or a group, which needs no node. */
  | ({ readonly kind: 'promote'; readonly node?: string } & Omit<Promotion, 'node'>)
  /** `host`: where the new one runs, if not where the old one did. */
  | { readonly kind: 'replace'; readonly node: string; readonly host?: string; readonly by?: string }
  /** `digest`: of the code of that file, which lies in the world's folder. `over`: of the code on which it was tried, empty for none. */
  | {
      readonly kind: 'publish';
      readonly file: string;
      readonly digest: string;
      readonly over?: string;
      /** The logs on whose rows the code wasn't tried. */
      readonly untried?: readonly string[];
    }
  /** Makes the supervisor load slow code before its publish. */
  | { readonly kind: 'load-code'; readonly digest: string }
  | { readonly kind: 'move-log'; readonly group: string; readonly to: 'embedded' | 'etcd' }
  /** One with its history, as `feature/number`; else all that are listed. */
  | { readonly kind: 'sagas'; readonly saga?: string | undefined }
  | { readonly kind: 'locks'; readonly name: string | null }
  | { readonly kind: 'shards' | 'realms' }
  | { readonly kind: 'move'; readonly from: number; readonly upTo: number; readonly shard: string }
  /** `saga` as `feature/number`. */
  | { readonly kind: 'skip-undo'; readonly saga: string; readonly why: string };

export type Answer =
  | {
      readonly kind: 'status';
      readonly view: WorldView;
      /** `publish` of 0.4.0 needs it. A low number shows that the supervisor is too old. */
      readonly apiLevel?: number;
      /** Whether the last node has been upgraded to the supervisor's release. A supervisor of 0.4.0 doesn't say. */
      readonly isUpgraded?: boolean;
    }
  /** With the operator's key in it. */
  | { readonly kind: 'page'; readonly address: string }
  | { readonly kind: 'sagas'; readonly sagas: readonly NamedSaga[] }
  | { readonly kind: 'locks'; readonly locks: readonly LockedName[] }
  | { readonly kind: 'shards'; readonly shards: readonly ShardView[] }
  | { readonly kind: 'realms'; readonly realms: readonly RealmView[] }
  | Extract<SkipAnswer, { readonly kind: 'skipped' }>
  | { readonly kind: 'published'; readonly published: Published }
  /** Lists the supervisor's actions, in the order of the nodes. */
  | { readonly kind: 'acted'; readonly deeds: readonly Deed[] }
  /** `text` describes the change to the links, and `faults` lists their current faults. */
  | { readonly kind: 'network'; readonly text: string; readonly faults: readonly string[] }
  /** `isUsage`: the question itself is wrong; else the world is in no state for it, now or ever. `endsByItself`: see `patience.ts`. */
  | {
      readonly kind: 'refused';
      readonly sentence: string;
      readonly isUsage?: boolean;
      readonly endsByItself?: boolean;
    };

export interface Deed extends ChangeResult {
  readonly node: string;
}

export interface SkipQuestion {
  readonly kind: 'skip';
  readonly rule: string;
  readonly untilPublish: boolean;
  readonly acceptLoss: boolean;
}

export type SkipAnswer =
  | { readonly kind: 'skipped'; readonly skips: readonly Skip[]; readonly lines: readonly string[] }
  | { readonly kind: 'refused'; readonly sentence: string };

export interface Promotion {
  readonly region: string;
  readonly node: string;
  readonly acceptLoss: boolean;
  /** The same command has asked before, so a node that is primary by now is a success. */
  readonly isRepeat?: boolean;
}

/** The result of a change that an operator requested. */
export interface ChangeResult {
  readonly done: boolean;
  /** Describes the result, or says why the operation failed. */
  readonly text: string;
  /** The reason for the failure needs no operator, so the command asks again. */
  readonly endsByItself?: boolean | undefined;
}

export interface Published {
  /** `later` means that some log or node hasn't switched to the code yet. */
  readonly kind: 'in-force' | 'later' | 'refused';
  readonly text: string;
  /** How many nodes have yet to load slow code. */
  readonly nodesLeft?: number;
  /** With `in-force`: the logs of absent realms, which take the code later. */
  readonly unreached?: readonly string[];
}
