// Runs `bluemarble publish` from an operator's folder, which has no state to try a change on.
//
// The CLI calls it. It fetches a backup into a hidden folder, and the usual `publish` runs there. The project's tests
// run on this computer. That folder's control socket forwards requests to the world, and sends the new code first.
import { serveControl } from '../../adapters/node/processes/control.ts';
import { type PackedModule, packKept } from '../../adapters/node/code/kept-module.ts';
import { QUESTION_BYTES_MAX } from '../../adapters/node/http/machine-server.ts';
import { removeFolder } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { ask, type CommandPorts, refuse } from '../ask.ts';
import { takeBackup } from '../backup/take.ts';
import { askRemoteSupervisor } from '../machines/far-world.ts';
import { codeFolder } from '../code/kept-code.ts';
import type { Answer, Question } from '../operator.ts';
import { isOperatorsFolder, relay } from '../machines/operators-folder.ts';
import type { RelayedCode } from '../machines/relayed-questions.ts';
import { withWorkFolder } from './work-folder.ts';

const SEND_MS_MAX = 10_000;
const ON_A_MACHINE = 'You can also run `bluemarble publish` on a machine of the world.';

export interface StatePorts extends CommandPorts {
  /** Ends the process after Ctrl-C. */
  exit(): void;
}

/** Runs `publish` in a folder that has the world's state, and returns its exit code. A copy is removed afterwards. */
export async function withWorldState(
  folder: string,
  ports: StatePorts,
  publish: (folder: string) => Promise<number>,
): Promise<number> {
  if (!isOperatorsFolder(folder)) return publish(folder);
  const { terminal } = ports;
  const status = await ask({ folder, isJson: false }, { kind: 'status' }, terminal);
  if (status?.kind !== 'status') return refuse(status, terminal);
  return withWorkFolder(folder, async (state) => {
    const code = await fetchState(folder, state, ports);
    return code === 0 ? publishIn({ state, folder, status }, ports, publish) : code;
  });
}

async function fetchState(folder: string, into: string, { clock, terminal }: CommandPorts): Promise<number> {
  terminal.note("Fetching a copy of the world's state to try the change on …\n");
  try {
    return await takeBackup({ folder, into, isJson: false }, { clock, terminal: { ...terminal, print: () => {} } });
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    throw new StartError(`Nothing was published, because the state can't be copied. ${cause.message} ${ON_A_MACHINE}`);
  }
}

/** `status` is from before the copy. By a later one, the trial would find the copy outdated. */
async function publishIn(
  { state, folder, status }: { readonly state: string; readonly folder: string; readonly status: Answer },
  { terminal, exit }: StatePorts,
  publish: (folder: string) => Promise<number>,
): Promise<number> {
  const inUse = `A world runs in ${state}. Stop it, and publish again.`;
  const server = await serveControl({ folder: state, inUse }, async (question) =>
    (question as Question).kind === 'status' ? status : forward(question as Question, state, folder),
  );
  // The copy has players' data, so it must not stay on this computer.
  const stopListening = terminal.onStop(() => {
    removeFolder(state);
    exit();
  });
  try {
    return await publish(state);
  } finally {
    stopListening();
    await server.close();
  }
}

async function forward(question: Question, state: string, folder: string): Promise<Answer> {
  try {
    if (question.kind === 'publish' || question.kind === 'load-code') await sendCode(state, question.digest, folder);
    const reply = await askRemoteSupervisor(folder, question);
    if (reply.kind === 'answered') return reply.answer as Answer;
    return {
      kind: 'refused',
      sentence: "The world doesn't answer, so the file may be published or not. Publish it again.",
    };
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    return { kind: 'refused', sentence: cause.message };
  }
}

/** Sends the code to the first machine that answers. That machine then publishes, and passes the code on. */
async function sendCode(state: string, digest: string, folder: string): Promise<void> {
  const reply = await relay(folder, codeQuestion(packKept(codeFolder(state), digest)), SEND_MS_MAX);
  if (reply.kind !== 'answered') throw new StartError('No machine of the world took the code. Publish it again.');
}

/** Returns the question that carries the code. Throws `StartError` if no machine would take one so long. */
export function codeQuestion({ digest, files }: PackedModule): RelayedCode {
  const packed = Object.entries(files).map(([name, base64]) => ({ name, base64 }));
  const question = { kind: 'relay-code', digest, files: packed } as const;
  const { length } = JSON.stringify(question);
  if (length <= QUESTION_BYTES_MAX) return question;
  throw new StartError(
    `Nothing was published, because this computer can send at most ${megabytesIn(QUESTION_BYTES_MAX)} MB of code and data. ` +
      `The world file and its imports take ${megabytesIn(length)} MB. Run \`bluemarble publish\` on a machine of the world.`,
  );
}

/** Base64 takes four characters for three bytes. It rounds up, so an excess always shows. */
function megabytesIn(characters: number): number {
  return Math.ceil(((characters * 3) / 4 / 1024 / 1024) * 10) / 10;
}
