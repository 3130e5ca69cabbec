// What the supervisors of one world ask each other, each for the nodes of its own machine.
//
// `machines.ts` asks. `run.ts` answers with it whatever `machine-server.ts` brings, before it looks for an operator's question
// (`operator.ts`), which comes the same way from machines without a supervisor. Only machines with a certificate of the world
// ask. Two releases may meet here: fields are only added, and another shape is another kind.
import type { PackedModule } from '../adapters/node/kept-module.ts';
import { StartError } from '../adapters/node/start-error.ts';
import type { LogEnd, Restorable, RestoreTarget } from '../runtime/copy-restore.ts';
import type { Topology } from '../services/topology/topology.ts';
import { type GroupAuditLine, type Places, storyIn, type Subject } from './audit-lines.ts';
import { codeBesides, type PublishedCode } from './kept-code.ts';
import type { DirectedFault, Network } from './network.ts';
import { NODE_ACTIONS, type NodeAction, type NodeControl } from './node-process.ts';
import {
  checkpointsOf,
  codeIn,
  type CopyCheckpoints,
  findRestorable,
  type Restored,
  restoreRegion,
  setCopiesAside,
} from './restoring.ts';
import type { StaffCall } from './staff-history.ts';
import { type LinesPage, type LinesQuestion, LogsInFolder } from './undo/audit-logs.ts';
import type { NodeFacts } from './view.ts';
import type { OwnFeatures } from './world-change.ts';
import { findWorld } from './world-folder.ts';

export type MachineQuestion =
  /** Answered with a `MachineReport`. */
  | { readonly kind: 'machine' }
  /** Answered with `Did`, like all that follow. */
  | { readonly kind: 'act'; readonly node: string; readonly action: NodeAction }
  /** For the node's process: lost when it does not run. */
  | { readonly kind: 'tell'; readonly node: string; readonly message: object }
  /** A fault on links, by the same name everywhere. Without links it is lifted. */
  | { readonly kind: 'lay'; readonly name: string; readonly links: readonly DirectedFault[] }
  /** A node has been replaced: its id was `retired`, and this is the topology now. */
  | { readonly kind: 'adopt'; readonly topology: Topology; readonly name: string; readonly retired: number }
  /** Code is published at the machine with this host. First all keep the one with this digest, and their nodes prepare for it; then these take it. */
  | { readonly kind: 'published'; readonly host: string; readonly step: 'keep' | 'take'; readonly digest?: string }
  /** The whole world ends: first all nodes hear of it, then all supervisors end theirs. */
  | { readonly kind: 'world-ends'; readonly isOver: boolean };

/** What lies on the disks of each machine alone; answered with a `MachineAnswer`. */
export type FolderQuestion =
  | { readonly kind: 'books'; readonly subject: Subject; readonly after: Places }
  /** Of all regions, unless one is named. */
  | { readonly kind: 'checkpoints'; readonly region?: string | undefined }
  /** What `restore` would put back there, with nothing touched. */
  | { readonly kind: 'restorable'; readonly region: string; readonly target: RestoreTarget }
  /** Puts it back into the copies there, or has them begin blank. Their nodes must be down. */
  | { readonly kind: 'restore'; readonly region: string; readonly target: RestoreTarget; readonly beyond: LogEnd }
  | { readonly kind: 'set-aside'; readonly region: string }
  /** The next lines of the audit log of a group. */
  | LinesQuestion
  /** Code of the world's features besides that with these digests. */
  | { readonly kind: 'code'; readonly known: readonly string[] };

export type MachineAnswer =
  /** `staff`: absent in earlier releases. */
  | { readonly kind: 'books'; readonly lines: readonly GroupAuditLine[]; readonly staff?: readonly StaffCall[] }
  | { readonly kind: 'checkpoints'; readonly copies: readonly CopyCheckpoints[] }
  | { readonly kind: 'restorable'; readonly sequence: number; readonly newestEpoch: number; readonly end: LogEnd }
  | Restored
  | { readonly kind: 'set-aside' }
  /** `undefined` at its end. */
  | { readonly kind: 'lines'; readonly page: LinesPage | undefined }
  /** `undefined` where all is known. */
  | { readonly kind: 'code'; readonly code: PackedModule | undefined };

export interface Did {
  readonly kind: 'did';
  readonly done: boolean;
}

/** What is the same on all machines, or ought to be. */
export interface SharedWorld {
  readonly topology: Topology;
  readonly own?: OwnFeatures | undefined;
  readonly stock?: Readonly<Record<string, number>> | undefined;
  readonly published?: PublishedCode | undefined;
  /** The highest API level that the machine can run; absent in earlier releases. */
  readonly apiLevel?: number | undefined;
}

export interface MachineReport extends SharedWorld {
  readonly kind: 'machine';
  /** Tells one key of a world from another, and nothing else of it. */
  readonly keyMark: string;
  readonly nodes: readonly NodeFacts[];
  /** What is being done there to the members of groups. */
  readonly inHand?: string | undefined;
  /** Carries replacements on by itself; absent in earlier releases. */
  readonly finishes?: boolean | undefined;
  /** Answers the questions of `relayed-questions.ts`; absent in earlier releases. */
  readonly relays?: boolean | undefined;
}

export interface AskedMachine {
  readonly folder: string;
  report(): MachineReport;
  /** Of a node that runs here. */
  nodeControl(name: string): NodeControl | undefined;
  readonly network: Network;
  /** Durable when it resolves; false where this machine goes by another topology, which that would undo. */
  adopt(change: Extract<MachineQuestion, { kind: 'adopt' }>): Promise<boolean>;
  /** Whether what is published at that machine is kept here, and nodes are prepared for it, or they have taken it. */
  takeOver(host: string, step: 'keep' | 'take', digest?: string): Promise<boolean>;
  /** First that the world is about to end, then that it does. */
  worldEnds(isOver: boolean): Promise<void>;
}

/** `undefined` for a question that is none of these. */
export async function answerMachine(
  here: AskedMachine,
  asked: unknown,
): Promise<MachineReport | Did | MachineAnswer | undefined> {
  if (typeof asked !== 'object' || asked === null || !('kind' in asked)) return undefined;
  const question = asked as MachineQuestion | FolderQuestion;
  switch (question.kind) {
    case 'machine':
      return here.report();
    case 'act':
      return did(await act(here.nodeControl(question.node), question.action));
    case 'tell':
      here.nodeControl(question.node)?.notify(question.message);
      return did(here.nodeControl(question.node) !== undefined);
    case 'lay':
      if (question.links.length === 0) here.network.lift(question.name);
      return did(question.links.length === 0 || here.network.lay(question.name, question.links));
    case 'adopt':
      return did(await here.adopt(question));
    case 'published':
      return did(await here.takeOver(question.host, question.step, question.digest));
    case 'code':
    case 'books':
    case 'lines':
    case 'checkpoints':
    case 'restorable':
    case 'restore':
    case 'set-aside':
      return found(here.folder, question);
    case 'world-ends':
      await here.worldEnds(question.isOver);
      return did(true);
    default:
      return undefined;
  }
}

async function found(folder: string, question: FolderQuestion): Promise<MachineAnswer> {
  try {
    switch (question.kind) {
      case 'books':
        return { kind: 'books', ...storyIn(folder, question.subject, question.after) };
      case 'lines': {
        const world = findWorld(folder);
        return { kind: 'lines', page: world && (await new LogsInFolder(world).next(question.log, question.after)) };
      }
      case 'checkpoints':
        return { kind: 'checkpoints', copies: checkpointsOf(folder, question.region) };
      case 'restorable':
        return restorable(findRestorable(folder, question.region, { ...question, code: await codeIn(folder) }));
      case 'restore':
        return restoreRegion(folder, question.region, { ...question, code: await codeIn(folder) });
      case 'set-aside':
        setCopiesAside(folder, question.region);
        return { kind: 'set-aside' };
      case 'code':
        return { kind: 'code', code: codeBesides(folder, question.known) };
    }
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    return { kind: 'refused', sentence: cause.message };
  }
}

/** Without the state. */
function restorable(state: Restorable): MachineAnswer {
  if (state.kind === 'refused') return state;
  const { sequence, newestEpoch, mark } = state;
  const end = { epoch: mark.epoch, sequence: mark.sequence, timeMs: mark.timeMs };
  return { kind: 'restorable', sequence, newestEpoch, end };
}

async function act(nodeControl: NodeControl | undefined, action: string): Promise<boolean> {
  const known = NODE_ACTIONS.find((each) => each === action);
  if (nodeControl === undefined || known === undefined) return false;
  return (await nodeControl[known]()) !== false;
}

function did(done: boolean): Did {
  return { kind: 'did', done };
}
