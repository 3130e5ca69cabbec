// Defines and answers the requests that a world's supervisors send each other, each about its own machine.
//
// `machines.ts` sends them. `run.ts` passes each request from `machine-server.ts` here first, and then to
// `operator.ts`. Operators on machines without a supervisor use that same port. Only machines with a certificate of the
// world can ask. The two sides may run different releases, so only add fields. Give a different shape a new kind.
import type { PackedModule } from '../../adapters/node/code/kept-module.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { ForeignDataError } from '../../base/errors.ts';
import type { LogEnd, RestoreTarget } from '../../runtime/copy-restore.ts';
import type { LogPosition } from '../../runtime/stored-log.ts';
import type { Topology } from '../../services/topology/topology.ts';
import {
  type GroupAuditLine,
  type LogPositions,
  storyIn,
  type StoryLimit,
  type Subject,
} from '../audit/audit-lines.ts';
import { nextMissingCode, type PublishedCode } from '../core/kept-code.ts';
import type { DirectedFault, Network } from '../faults/network.ts';
import { NODE_ACTIONS, type NodeAction, type NodeControl } from '../supervisor/node-process.ts';
import {
  checkpointsOf,
  codeIn,
  type CopyCheckpoints,
  endOfRegion,
  findRestorable,
  type Planned,
  type Restored,
  restoreRegion,
  setCopiesAside,
} from '../checkpoints/restoring.ts';
import type { Risks } from '../checkpoints/restore-risks.ts';
import type { StaffCall } from '../audit/staff-history.ts';
import { type LinesPage, type LinesQuestion, LogsInFolder } from '../audit/audit-logs.ts';
import type { NodeFacts } from '../status/view.ts';
import type { OwnFeatures } from '../core/world-change.ts';
import { auditFoldersIn, findWorld } from '../core/world-folder.ts';
import { answerLogFiles, type LogFilesAnswer, type LogFilesQuestion } from './log-files.ts';
import { type SaidBefore, saidBefore } from '../audit/said-before.ts';
import type { LogSpan } from '../../wire/staff/audit-spans.ts';
import { askNodesToWrite, type WriteQuestion } from '../audit/write-request.ts';
import type { NodeWriting } from '../../wire/staff/written-lines.ts';
import type { Skip } from '../../wire/status/hangs.ts';
import { readIncidents } from '../../adapters/node/files/incident-file.ts';
import { systemClock } from '../../adapters/node/clock.ts';
import type { EngineAnswer } from '../../runtime/ports.ts';
import type { DailySums } from '../../wire/staff/daily-sums.ts';
import type { RuleIncidents } from '../../wire/status/incidents.ts';
import { askSums, type SumsQuestion } from '../archive/daily-sums.ts';

export type TakeOverStep = 'fetch' | 'keep' | 'take';

export type MachineQuestion =
  /** The answer is a `MachineReport`. */
  | { readonly kind: 'machine' }
  /** The answer to this kind and the following ones is `MachineAck`. */
  | { readonly kind: 'act'; readonly node: string; readonly action: NodeAction }
  /** Passes a message to the node's process. The message is lost if the node isn't running. */
  | { readonly kind: 'tell'; readonly node: string; readonly message: object }
  /** Adds a link fault, which has the same name on all machines. Empty `links` remove the fault. */
  | { readonly kind: 'lay'; readonly name: string; readonly links: readonly DirectedFault[] }
  /** A node was replaced. `retired` is its old ID, and `topology` is the new topology. */
  | { readonly kind: 'adopt'; readonly topology: Topology; readonly name: string; readonly retired: number }
  /**
   * The machine at `host` publishes code. With `keep`, each machine stores the code with this digest, and its nodes
   * prepare for it. With `take`, the nodes switch to it. Slow code begins with `fetch`, which involves no node.
   */
  | { readonly kind: 'published'; readonly host: string; readonly step: TakeOverStep; readonly digest?: string }
  /** Stops the whole world. First all nodes are warned, then each supervisor stops its nodes. */
  | { readonly kind: 'world-ends'; readonly isOver: boolean };

/** A request about data that only one machine has on its disks. The answer is a `MachineAnswer`. */
export type FolderQuestion =
  | {
      readonly kind: 'books';
      readonly subject: Subject;
      readonly after: LogPositions;
      readonly limit?: StoryLimit | undefined;
    }
  /** Reads a player's chat messages from the audit logs of regions. */
  | { readonly kind: 'said'; readonly player: number }
  /** Lists the checkpoints of the named region, or of all regions. */
  | { readonly kind: 'checkpoints'; readonly region?: string | undefined }
  /** Reports what `restore` would restore on that machine, and changes nothing. */
  | {
      readonly kind: 'restorable';
      readonly region: string;
      readonly target: RestoreTarget;
      readonly skipReplay?: boolean;
    }
  /** `restore` restores that machine's copies, and `set-aside` empties them. Their nodes must be down. */
  | {
      readonly kind: 'restore';
      readonly region: string;
      readonly target: RestoreTarget;
      readonly beyond: LogEnd;
      readonly acceptLoss?: boolean;
      readonly skipReplay?: boolean;
    }
  | { readonly kind: 'set-aside'; readonly region: string }
  /** Reads the next lines of a group's audit log. */
  | LinesQuestion
  /** Has the nodes write their newest audit lines. */
  | WriteQuestion
  | LogFilesQuestion
  /** Reads the sums for the charts, of the logs on that machine. */
  | ({ readonly kind: 'daily-sums' } & SumsQuestion)
  /** Lists the calls that threw or were slow on that machine's nodes. */
  | { readonly kind: 'incidents' }
  /** Asks for one kept version of the code that isn't in `known`. The asker `has` the files with these hashes. */
  | { readonly kind: 'code'; readonly known: readonly string[]; readonly has?: readonly string[] };

/** The last entry of a machine's copies, and where their log would go on. Empty copies have neither. */
interface CopyEnds {
  readonly last?: LogPosition;
  readonly end?: LogEnd;
}

export type MachineAnswer =
  | {
      readonly kind: 'books';
      readonly lines: readonly GroupAuditLine[];
      readonly staff?: readonly StaffCall[];
      readonly isCut?: boolean;
      readonly spans?: readonly LogSpan[];
    }
  | ({ readonly kind: 'said' } & SaidBefore)
  | { readonly kind: 'checkpoints'; readonly copies: readonly CopyCheckpoints[] }
  | ({
      readonly kind: 'restorable';
      readonly sequence: number;
      readonly newestEpoch: number;
      readonly end: LogEnd;
    } & Risks &
      CopyEnds)
  | Extract<Restored, { kind: 'restored' }>
  | (Extract<Restored, { kind: 'refused' }> & CopyEnds)
  | LogFilesAnswer
  | { readonly kind: 'daily-sums'; readonly sums: EngineAnswer<DailySums> }
  | { readonly kind: 'incidents'; readonly rules: readonly RuleIncidents[] }
  | { readonly kind: 'set-aside' }
  | { readonly kind: 'write-lines'; readonly nodes: readonly NodeWriting[] }
  /** `page` is `undefined` at the end of the log. */
  | { readonly kind: 'lines'; readonly page: LinesPage | undefined }
  /** `code` is `undefined` if the asker already has every version. */
  | { readonly kind: 'code'; readonly code: PackedModule | undefined };

export interface MachineAck {
  readonly kind: 'did';
  readonly done: boolean;
}

/** The state that should be the same on all machines. */
export interface SharedWorld {
  readonly topology: Topology;
  readonly own?: OwnFeatures | undefined;
  readonly stock?: Readonly<Record<string, number>> | undefined;
  readonly published?: PublishedCode | undefined;
  /** A new machine takes this limit over. It's absent if the machine keeps all. */
  readonly regionHistoryBytes?: number | undefined;
  /** It's `REPORTED_API_LEVEL`. A machine with a lower one, or with none, is too old to run beside this release. */
  readonly apiLevel?: number | undefined;
  /** The revision of the machine's own release. Release 0.4.0 reports none. */
  readonly engineRevision?: number | undefined;
}

/** Identifies the operations that a change of the topology must tell apart. */
export type WorkPurpose =
  | { readonly kind: 'move-log' }
  | { readonly kind: 'replace'; readonly node: string }
  | { readonly kind: 'other' };

export interface MachineReport extends SharedWorld {
  readonly kind: 'machine';
  /** A fingerprint of the world's key. It distinguishes keys, and reveals nothing else about them. */
  readonly keyMark: string;
  readonly nodes: readonly NodeFacts[];
  /** The operation, such as a membership change, that is in progress on that machine. */
  readonly inHand?: string | undefined;
  /** The purpose of that operation. */
  readonly purpose?: WorkPurpose | undefined;
  /** The hanging rules that operators have skipped. */
  readonly skips?: readonly Skip[] | undefined;
  /** Says why the asker's certificate gets only a part of the report. */
  readonly limit?: 'gateway' | 'revoked' | undefined;
}

export interface AskedMachine {
  readonly folder: string;
  report(): MachineReport;
  /** Returns the control of a node on this machine. */
  nodeControl(name: string): NodeControl | undefined;
  readonly network: Network;
  /** Resolves once the topology is durable. Returns false if it conflicts with this machine's topology. */
  adopt(change: Extract<MachineQuestion, { kind: 'adopt' }>): Promise<boolean>;
  /** Performs a step of the publish at `host`, and returns whether it's done here. */
  takeOver(host: string, step: TakeOverStep, digest?: string): Promise<boolean>;
  /** It's called twice: to warn that the world will stop, and then with `isOver` to stop it. */
  worldEnds(isOver: boolean): Promise<void>;
}

/** Returns `undefined` for a request of any other kind. */
export async function answerMachine(
  here: AskedMachine,
  asked: unknown,
): Promise<MachineReport | MachineAck | MachineAnswer | undefined> {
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
    case 'log-files':
    case 'books':
    case 'said':
    case 'daily-sums':
    case 'incidents':
    case 'lines':
    case 'checkpoints':
    case 'restorable':
    case 'restore':
    case 'set-aside':
      return found(here.folder, question);
    case 'write-lines':
      return { kind: 'write-lines', nodes: await askNodesToWrite(here.folder, question) };
    case 'world-ends':
      await here.worldEnds(question.isOver);
      return did(true);
    default:
      return undefined;
  }
}

async function found(folder: string, question: Exclude<FolderQuestion, WriteQuestion>): Promise<MachineAnswer> {
  try {
    switch (question.kind) {
      case 'books':
        return { kind: 'books', ...(await storyIn(folder, question.subject, question.after, question.limit)) };
      case 'said':
        return { kind: 'said', ...(await saidBefore(folder, question.player)) };
      case 'daily-sums':
        return { kind: 'daily-sums', sums: await askSums(folder, question) };
      case 'incidents':
        return { kind: 'incidents', rules: incidentsIn(folder) };
      case 'lines': {
        const world = findWorld(folder);
        return { kind: 'lines', page: world && (await new LogsInFolder(world).next(question.log, question.after)) };
      }
      case 'checkpoints':
        return { kind: 'checkpoints', copies: checkpointsOf(folder, question.region) };
      case 'restorable': {
        const planned = findRestorable(folder, question.region, { ...question, code: await codeIn(folder) });
        return restorable(planned, endOfRegion(folder, question.region));
      }
      case 'restore':
        return restoreRegion(folder, question.region, { ...question, code: await codeIn(folder) });
      case 'set-aside':
        setCopiesAside(folder, question.region);
        return { kind: 'set-aside' };
      case 'log-files':
        return answerLogFiles(folder, question);
      case 'code':
        return { kind: 'code', code: nextMissingCode(folder, question.known, [question.has ?? []].flat()) };
    }
  } catch (cause) {
    if (!(cause instanceof StartError || cause instanceof ForeignDataError)) throw cause;
    return { kind: 'refused', sentence: cause.message };
  }
}

/** Returns what the nodes in a world's folder have noted, each node apart. */
export function incidentsIn(folder: string): readonly RuleIncidents[] {
  const world = findWorld(folder);
  return (world === undefined ? [] : auditFoldersIn(world)).flatMap((each) =>
    readIncidents(each, systemClock.wallMs()),
  );
}

/** Summarizes a restore point, and leaves out the state itself. */
function restorable(state: Planned, ends: CopyEnds | undefined): MachineAnswer {
  if (state.kind === 'refused') return { ...ends, ...state };
  const { sequence, newestEpoch, mark, risks, needsConsent } = state;
  const end = { epoch: mark.epoch, sequence: mark.sequence, timeMs: mark.timeMs };
  return { ...ends, kind: 'restorable', sequence, newestEpoch, end, risks, needsConsent };
}

async function act(nodeControl: NodeControl | undefined, action: string): Promise<boolean> {
  const known = NODE_ACTIONS.find((each) => each === action);
  if (nodeControl === undefined || known === undefined) return false;
  return (await nodeControl[known]()) !== false;
}

function did(done: boolean): MachineAck {
  return { kind: 'did', done };
}
