// The machines of a world, as whoever takes a backup meets them: asked all at once, and read from.
//
// `take.ts` opens them. A world on one machine is asked at its control socket. A
// world that does not run is claimed meanwhile, so that nobody starts it.
import type { CutFile } from '../../adapters/node/files/backup-files.ts';
import { askControl, serveControl } from '../../adapters/node/processes/control.ts';
import { systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Clock } from '../../runtime/ports.ts';
import { noWorld } from '../core/commands.ts';
import { askRemoteSupervisor, openOthers, type Others, reportedWorld } from '../machines/far-world.ts';
import type { Answer } from '../supervisor/questions.ts';
import { toType } from '../core/refusals.ts';
import type { WorldView } from '../status/view.ts';
import { findWorld, livingNodes, type World } from '../core/world-folder.ts';
import { BackupPart, type PartAnswer, type PartQuestion } from './part.ts';
import { trustedReports } from '../machines/certificate-rights.ts';

/** A machine copies the last segments of its journals, or waits for its nodes' markers, within this time. */
const STEP_MS_MAX = 10_000;
const PIECE_MS_MAX = 60_000;
const ID_BYTES = 8;
/** What a world on one machine calls it. */
const HERE = 'this machine';

type PartStep = Pick<PartQuestion, 'step' | 'moment' | 'path' | 'from'>;

export interface Parts {
  readonly world: World;
  /** On several machines. */
  readonly isApart: boolean;
  readonly isRunning: boolean;
  /** `undefined` for a world that does not run. */
  view(): Promise<WorldView | undefined>;
  /** Returns each asked machine's answer; `undefined` where nobody does. Machines of gateways aren't asked. */
  askAll(step: PartStep): Promise<ReadonlyMap<string, PartAnswer | undefined>>;
  /** Reads the next piece of a file that a machine has set apart. */
  read(host: string, file: CutFile, from: number): Promise<Uint8Array>;
  close(): Promise<void>;
}

/** Throws `StartError` where there is no world, or where its nodes run without a supervisor. */
export async function openParts(folder: string, clock: Clock): Promise<Parts> {
  const id = Buffer.from(systemEntropy.bytes(ID_BYTES)).toString('hex');
  const question = (step: PartStep): PartQuestion => ({ kind: 'backup', ...step, id });
  const others = await openOthers(folder, []);
  if (others !== undefined) return openApart(folder, others, question);
  const world = findWorld(folder);
  if (world === undefined) throw new StartError(noWorld(folder));
  const isRunning = (await askControl(folder, { kind: 'status' })).kind !== 'nobody';
  const asked = isRunning ? askedThere(folder) : await askedHere(world, clock);
  return {
    world,
    isApart: false,
    isRunning,
    view: async () => (isRunning ? viewIn(await askControl(folder, { kind: 'status' })) : undefined),
    askAll: async (step) => new Map([[HERE, await asked.ask(question(step))]]),
    read: async (_, { path }, from) => bytesIn(HERE, await asked.ask(question({ step: 'read', path, from }))),
    close: asked.close,
  };
}

interface BackupPeer {
  ask(question: PartQuestion): Promise<PartAnswer | undefined>;
  close(): Promise<void>;
}

function askedThere(folder: string): BackupPeer {
  return {
    async ask(question) {
      const reply = await askControl(folder, question);
      return reply.kind === 'answered' ? (reply.answer as PartAnswer) : undefined;
    },
    close: async () => undefined,
  };
}

async function askedHere(world: World, clock: Clock): Promise<BackupPeer> {
  const { folder, topology } = world;
  const living = livingNodes(world).map(({ name }) => name);
  if (living.length > 0) {
    throw new StartError(
      `${living.join(', ')} run without a supervisor: stop them with ${toType('down', folder)} first.`,
    );
  }
  const inUse = `A world was started in ${folder} at this moment: take the backup again.`;
  const claim = await serveControl({ folder, inUse }, async () => null);
  const facts = topology.nodes.map(({ name }) => {
    return { name, condition: 'down', pid: undefined, selfExits: 0, outsideEnds: 0, cause: undefined } as const;
  });
  const part = new BackupPart({ folder, clock, facts: () => facts });
  part.start();
  return { ask: (question) => part.answer(question), close: () => claim.close() };
}

function openApart(folder: string, others: Others, question: (step: PartStep) => PartQuestion): Parts {
  const { caller, machines, topology } = others;
  const [shared] = trustedReports(topology, machines.reports).values();
  if (shared?.limit !== undefined) {
    caller.close();
    throw new StartError(
      "This folder's certificate can't take a backup. Use the folder keys/operator, or a machine that stores data.",
    );
  }
  return {
    world: reportedWorld(folder, others).world,
    isApart: true,
    isRunning: true,
    async view() {
      const reply = await askRemoteSupervisor(folder, { kind: 'status' });
      if (reply.kind === 'answered') return viewIn(reply);
      throw new StartError('No supervisor of the world answers: start it, or copy the folder of each machine.');
    },
    async askAll(step) {
      const all = [...trustedReports(topology, machines.reports).keys()];
      const answers = all.map(
        async (host) => [host, await machines.askOne(host, question(step), STEP_MS_MAX)] as const,
      );
      return new Map(await Promise.all(answers)) as ReadonlyMap<string, PartAnswer | undefined>;
    },
    async read(host, { path }, from) {
      const piece = await machines.askOne(host, question({ step: 'read', path, from }), PIECE_MS_MAX);
      return bytesIn(host, piece as PartAnswer | undefined);
    },
    close: async () => caller.close(),
  };
}

function bytesIn(host: string, piece: PartAnswer | undefined): Uint8Array {
  if (piece?.kind === 'piece') return Buffer.from(piece.bytes, 'base64');
  throw new StartError(`${host} stopped answering while its files were fetched: take the backup again.`);
}

function viewIn(reply: { readonly kind: string; readonly answer?: unknown }): WorldView | undefined {
  const answer = reply.answer as Answer | undefined;
  return answer?.kind === 'status' ? answer.view : undefined;
}
