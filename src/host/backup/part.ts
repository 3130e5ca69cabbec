// One machine's part in a one-time backup: its nodes begin a moment, and their files are set apart.
//
// `run.ts` has one and hands it the questions of `take.ts`, from this machine or another. In order: `mark` begins the
// moment, `cut` sets the files apart, `read` gives them away, and `drop` forgets them. Between these, `keep` says that
// the command is still alive. The nodes run all the time.
import { type CutFile, cutFolders, readPiece } from '../../adapters/node/files/backup-files.ts';
import { namesIn, removeFolder } from '../../adapters/node/files/process-files.ts';
import { loadWorldKey } from '../../adapters/node/keys/world-key.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { MarkedLogs } from '../../services/backup/marked-logs.ts';
import type { NodeFacts } from '../status/view.ts';
import { withKeptTopologies } from '../core/logged-topology.ts';
import { findWorld, KEY_FILE } from '../core/world-folder.ts';
import { sendOrder } from './backup-orders.ts';

/** If nobody asks for the files of a backup for so long, the process that takes it is dead. */
export const KEPT_MS_MAX = 600_000;
/** A backup whose command was silent for so long gives way to a new one. A live command asks every few seconds. */
export const SILENT_MS_MAX = 15_000;
export const PIECE_BYTES: number = 8 * 1024 * 1024;
/** What the logs of a studio's features are replayed with. */
export const CODE = 'code';
/** In the world's folder. */
const SET_APART = '.backup';

export interface PartQuestion {
  readonly kind: 'backup';
  readonly step: 'mark' | 'cut' | 'read' | 'keep' | 'drop';
  /** Of this backup: a second one that is started meanwhile has another. */
  readonly id: string;
  /** Of `mark`. With 0, the nodes only say which moment is next. */
  readonly moment?: number;
  /** Of `read`: the file, and from which byte on. */
  readonly path?: string;
  readonly from?: number;
}

export interface MarkedNode extends MarkedLogs {
  readonly name: string;
}

export type PartAnswer =
  | { readonly kind: 'marked'; readonly nodes: readonly MarkedNode[] }
  /** `folder`: where the files are, for whoever is on the same machine. */
  | { readonly kind: 'cut'; readonly folder: string; readonly files: readonly CutFile[] }
  /** In base64; empty at the end. */
  | { readonly kind: 'piece'; readonly bytes: string }
  | { readonly kind: 'kept' }
  | { readonly kind: 'dropped' }
  /** `isBusy`: another backup is being taken, or its command was killed a moment ago. */
  | { readonly kind: 'refused'; readonly sentence: string; readonly isBusy?: boolean };

export interface PartOptions {
  /** The world's. */
  readonly folder: string;
  readonly clock: Clock;
  /** Of the nodes that run on this machine. */
  facts(): readonly NodeFacts[];
}

export class BackupPart {
  readonly #o: PartOptions;
  /** Whose files are set apart, and which. */
  #kept: { readonly id: string; files: readonly CutFile[] } | undefined;
  #forget: () => void = () => {};
  /** When the command last asked for the kept files. */
  #askedAtMs = 0;

  constructor(options: PartOptions) {
    this.#o = options;
  }

  /** Once the folder is this supervisor's: removes what one that was killed has left. */
  start(): void {
    removeFolder(this.#folder);
  }

  /** `undefined` for a question that is something else. */
  async answer(asked: unknown): Promise<PartAnswer | undefined> {
    if (typeof asked !== 'object' || asked === null || !('kind' in asked) || asked.kind !== 'backup') return undefined;
    const { step, id, moment = 0, path = '', from = 0 } = asked as PartQuestion;
    if (this.#kept?.id === id) this.#keep(id);
    if (step === 'mark') return this.#mark(moment);
    if (step === 'cut') return this.#cut(id);
    if (step === 'drop') return this.#drop(id);
    if (step !== 'keep' && step !== 'read') return refused('a later release runs: use its command');
    if (this.#kept?.id !== id) return refused('another backup has taken its turn');
    return step === 'keep' ? { kind: 'kept' } : this.#read(path, from);
  }

  stop(): void {
    if (this.#kept !== undefined) this.#drop(this.#kept.id);
  }

  get #folder(): string {
    return `${this.#o.folder}/${SET_APART}`;
  }

  async #mark(moment: number): Promise<PartAnswer> {
    const { facts, folder } = this.#o;
    const world = findWorld(folder);
    if (world === undefined) return { kind: 'marked', nodes: [] };
    const { nodes, salts } = withKeptTopologies(world).topology;
    const key = { key: loadWorldKey(`${folder}/${KEY_FILE}`), salt: salts?.tokens };
    const running = facts().flatMap(({ name, pid, condition }) =>
      pid === undefined || condition === 'paused' ? [] : name,
    );
    const answers = nodes
      .filter(({ name }) => running.includes(name))
      .map(async (node) => {
        const answer = await sendOrder(node, { kind: 'mark', moment }, key);
        return answer?.kind === 'marked' ? [{ ...answer, name: node.name }] : [];
      });
    return { kind: 'marked', nodes: (await Promise.all(answers)).flat() };
  }

  /** A backup that has missed its moment cuts again. */
  async #cut(id: string): Promise<PartAnswer> {
    const { clock, facts, folder } = this.#o;
    const isSilent = clock.monotonicMs() - this.#askedAtMs >= SILENT_MS_MAX;
    if (this.#kept !== undefined && this.#kept.id !== id && !isSilent)
      return { kind: 'refused', sentence: 'another backup is being taken', isBusy: true };
    this.stop();
    const here = facts().map(({ name }) => name);
    const kept = { id, files: [] as readonly CutFile[] };
    this.#kept = kept;
    this.#keep(id);
    try {
      const names = namesIn(folder).filter((name) => name === CODE || here.includes(name));
      kept.files = await cutFolders(folder, names, this.#folder);
      return { kind: 'cut', folder: this.#folder, files: kept.files };
    } catch (cause) {
      return refused(`the files can't be copied (${cause instanceof Error ? cause.message : String(cause)})`);
    }
  }

  #keep(id: string): void {
    const { clock } = this.#o;
    this.#askedAtMs = clock.monotonicMs();
    this.#forget();
    this.#forget = clock.wakeAt(this.#askedAtMs + KEPT_MS_MAX, () => void this.#drop(id));
  }

  #read(path: string, from: number): PartAnswer {
    if (this.#kept?.files.some((file) => file.path === path) !== true || !Number.isSafeInteger(from) || from < 0) {
      return refused(`the backup has no file ${JSON.stringify(path)}`);
    }
    return { kind: 'piece', bytes: readPiece(`${this.#folder}/${path}`, from, PIECE_BYTES).toString('base64') };
  }

  #drop(id: string): PartAnswer {
    if (this.#kept?.id === id) {
      this.#forget();
      this.#kept = undefined;
      removeFolder(this.#folder);
    }
    return { kind: 'dropped' };
  }
}

function refused(sentence: string): PartAnswer {
  return { kind: 'refused', sentence };
}
